import { factsOf } from "../../../../manager/access/deployer-facts.ts";
import { checkNotTaken } from "../../../../manager/access/fencing-store.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { currentHome } from "../../../../manager/volumes/core/volume-view.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import { privilegeOf } from "../../../../model/access/rules/object-rules.ts";
import { deny, quoted, stackOf } from "../../../../model/access/rules/scope.ts";
import { volumeProblem } from "../../../../model/access/rules/volume-rules.ts";
import type { ProjectRecord, Service } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isAnchor, mountsOf, namedVolumesOf } from "../../../../model/task/named-volumes.ts";

interface Mounting {
  readonly name: string;
  readonly service: Service;
  readonly writes: boolean;
}

export interface ProjectVolumes {
  /** Everything with a home that the project writes. Sorted. */
  readonly all: readonly string[];
  /** Those of them that are no other project's data. */
  readonly own: readonly string[];
}

export function projectVolumes(tx: ReadTx, { name: stack, state }: ProjectRecord): ProjectVolumes {
  const scope = { stack, facts: factsOf(tx) };
  const writers = mountingsOf(tx).filter(({ writes }) => writes);
  const members = writers.filter(({ service }) => isMember(service, stack));
  const namesOf = (list: readonly { readonly name: string }[]): ReadonlySet<string> =>
    new Set(list.map(({ name }) => name));
  // After `down`, only the record names the volumes.
  const all = [...namesOf([...members, ...(state?.volumes ?? [])])]
    .filter((name) => !isAnchor(name) && currentHome(volumeView(tx), name))
    .sort();
  const foreign = namesOf(writers.filter(({ service }) => !isMember(service, stack)));
  // A deployer must not be able to add a shared volume to an admin's rollback.
  const ofAdmins = namesOf(
    members.filter(({ service }) => !LABELS.confined.isSet(service.spec.annotations.labels)),
  );
  const isOwn = (name: string): boolean =>
    volumeProblem(scope, name) === undefined || (ofAdmins.has(name) && !foreign.has(name));
  return { all, own: all.filter(isOwn) };
}

export function usersOf(tx: ReadTx, names: readonly string[]): readonly Service[] {
  const mountings = mountingsOf(tx).filter(({ name }) => names.includes(name));
  return [...new Set(mountings.map(({ service }) => service))];
}

/** Returns the project's services that a deployer cannot change. */
export function privilegedServices(tx: ReadTx, stack: string): readonly Service[] {
  const scope = { stack, facts: factsOf(tx) };
  return tx.services
    .all()
    .filter((each) => isMember(each, stack) && privilegeOf(scope, each.spec) !== undefined);
}

/** A deployer can delete a volume only if it is the stack's, and it can remove all of its users. */
export function checkDeletable(tx: ReadTx, stack: string, names: readonly string[]): void {
  checkNotTaken(tx, stack);
  const scope = { stack, facts: factsOf(tx) };
  const other = names.find((name) => volumeProblem(scope, name) !== undefined);
  if (other !== undefined)
    deny("--data", `${quoted(other)} is not a volume of ${stack}: ask an admin to roll back`);
  const user = usersOf(tx, names).find(
    (each) => !isMember(each, stack) || privilegeOf(scope, each.spec) !== undefined,
  );
  if (user)
    deny("--data", `${user.spec.annotations.name} uses the data too: ask an admin to roll back`);
}

export function isMember({ spec }: Service, stack: string): boolean {
  return stackOf(spec.annotations) === stack;
}

/** Only tasks know the volumes that have a slot in their name. */
function mountingsOf(tx: ReadTx): readonly Mounting[] {
  return tx.services.all().flatMap((service) => {
    const ofSpec = mountsOf(service.spec.task).map((mount) => ({ name: mount.source, mount }));
    const ofTasks = tx.tasks.ofService(service.id).flatMap((task) => namedVolumesOf(task));
    return [...ofSpec, ...ofTasks].map(({ name, mount }) => ({
      name,
      service,
      writes: !mount.readonly,
    }));
  });
}
