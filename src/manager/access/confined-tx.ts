import { must } from "../../base/assert.ts";
import type { Annotations, Service, ServiceSpec } from "../../model/generated/types.ts";
import { GATES } from "../../model/node/feature-gate.ts";
import { mountsOf } from "../../model/task/named-volumes.ts";
import { checkOwnImage } from "../../model/access/rules/image-rules.ts";
import {
  withConfinedLabel,
  confinedData,
  checkNetworkSpec,
  checkUnprivileged,
  confinedSpec,
} from "../../model/access/rules/object-rules.ts";
import {
  checkOwnProject,
  deny,
  ownStackOf,
  stackOf,
  type StackScope,
} from "../../model/access/rules/scope.ts";
import { previewSpec } from "../../model/access/rules/preview-settings.ts";
import { IMAGES, IMAGE_PUSHES } from "../images/image-records.ts";
import { FEATURES_IN_USE } from "../replicated-store/features-in-use.ts";
import { JOB_HISTORIES } from "../replicated-store/records/job-histories.ts";
import { changesRevisions } from "../replicated-store/records/revision-records.ts";
import type { Change, ObjectKind, ObjectTypes, ReadTx, Store, WriteTx } from "../store/store.ts";
import { checkGates } from "../validation/validate-features.ts";
import { claimVolumes, factsOf } from "./deployer-facts.ts";
import { projectChangedBy, STACK_DEPLOYERS } from "../replicated-store/records/project-records.ts";
import { ONE_OFF_LEASES } from "../replicated-store/records/one-off-leases.ts";
import { formatCaller } from "../../model/access/caller.ts";
import { checkNotTaken } from "./fencing-store.ts";
import { checkDataWriters, checkReturningSpec } from "../../model/access/rules/admin-rules.ts";
import { claimStack, refusePreview } from "./previews.ts";
import { PREVIEWS } from "./token-records.ts";
import { LABELS } from "../../model/labels/table.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";

export interface Deployer {
  readonly stacks: readonly string[];
  readonly domain?: string | undefined;
}

/** Returns a store that confines the transactions of deployers, and keeps their data out of an admin's specs. */
export function confiningStore(store: Store): Store {
  return {
    view: (read) => store.view(read),
    onCommit: (listener) => store.onCommit(listener),
    update: (change, options) => {
      const { caller } = options ?? {};
      const wrap = (tx: WriteTx): WriteTx =>
        caller?.stacks
          ? confinedTx(tx, { ...caller, stacks: caller.stacks }, formatCaller(caller))
          : adminTx(tx);
      return store.update((tx) => change(wrap(tx)), options);
    },
  };
}

function adminTx(tx: WriteTx): WriteTx {
  const checked = <T>(kind: ObjectKind, object: T): T => {
    checkNoPreview(tx, { action: "create", kind, object } as Change); // An object has the type of its kind.
    if (kind !== "service") return object;
    const { id, spec } = object as Service;
    const facts = factsOf(tx);
    const stored = tx.services.get(id);
    checkDataWriters(facts, spec, stored?.spec);
    checkReturningSpec(facts, spec, stored);
    return object;
  };
  return {
    ...tx,
    create: (kind, object, newerThan) => tx.create(kind, checked(kind, object), newerThan),
    update: (kind, object) => tx.update(kind, checked(kind, object)),
    remove: (kind, id) => tx.remove(kind, id),
  };
}

/** An admin may scale, stop and remove a preview. Anything that it deployed there would reach the token. */
function checkNoPreview(tx: ReadTx, { kind, object }: Change): void {
  if (kind !== "service" && kind !== "network" && kind !== "secret" && kind !== "config") return;
  const stack = stackOf(object.spec.annotations) ?? "";
  if (!PREVIEWS.get(tx, stack)) return;
  const contentsOf = (service: Service | undefined): unknown =>
    service && [service.spec.task.container, LABELS.preview.read(service.spec.annotations.labels)];
  if (kind !== "service" || !deepEqual(contentsOf(object), contentsOf(tx.services.get(object.id))))
    refusePreview(stack);
}

/**
 * Checks each write against the state that it changes. So the rules also hold for a spec that the
 * request does not contain, as in a rollback, and no other write can come between check and write.
 */
export function confinedTx(tx: WriteTx, deployer: Deployer, by: string): WriteTx {
  const storedOf = (kind: ObjectKind, id: string): ObjectTypes[ObjectKind] =>
    must<ObjectTypes[ObjectKind]>(tx[`${kind}s`].get(id), "routes write only objects that exist");
  // The casts are safe: an object has the type of its kind.
  const checked = <T>(
    action: Change["action"],
    kind: ObjectKind,
    object: T,
    previous?: unknown,
  ): T => checkedObject(tx, deployer, { action, kind, object, previous } as Change, by) as T;
  return {
    ...tx,
    create: (kind, object, newerThan) =>
      tx.create(kind, checked("create", kind, object), newerThan),
    update: (kind, object) =>
      tx.update(kind, checked("update", kind, object, storedOf(kind, object.id))),
    remove: (kind, id) => tx.remove(kind, checked("remove", kind, storedOf(kind, id)).id),
  };
}

function claimScope(tx: WriteTx, { stacks, domain }: Deployer, owned: Annotations): StackScope {
  const stack = ownStackOf(claimStack(tx, stacks, stackOf(owned)), owned);
  return { stack, facts: factsOf(tx), domain };
}

/** Returns the object to write. */
function checkedObject(
  tx: WriteTx,
  deployer: Deployer,
  change: Change,
  by: string,
): Change["object"] {
  const { kind, action, object } = change;
  if (kind === "resource") checkRecord(tx, deployer, change);
  // An extension only declares a kind of record.
  if (kind === "resource" || (kind === "extension" && action === "create")) return object;
  if (kind !== "service" && kind !== "network" && kind !== "secret" && kind !== "config")
    deny(kind, "this needs the role admin");
  const scope = claimScope(tx, deployer, object.spec.annotations);
  checkNotTaken(tx, scope.stack);
  const stored = tx[`${kind}s`].get(object.id)?.spec.annotations;
  if (stored && ownStackOf([...deployer.stacks, scope.stack], stored) !== scope.stack)
    deny("Labels", "a deployer cannot move an object to another stack");
  if (kind === "service") {
    const checked = checkedService(tx, scope, object, action === "remove");
    if (STACK_DEPLOYERS.get(tx, scope.stack)?.caller !== by)
      STACK_DEPLOYERS.put(tx, scope.stack, { caller: by });
    return checked;
  }
  if (action === "remove") return object;
  if (kind === "network") {
    checkNetworkSpec(scope, object.spec);
    return object;
  }
  const annotations = confinedData(scope, object.spec, stored, by);
  return { ...object, spec: { ...object.spec, annotations } };
}

function checkedService(
  tx: WriteTx,
  scope: StackScope,
  next: Service,
  isRemoval: boolean,
): Service {
  const stored = tx.services.get(next.id);
  if (stored) checkUnprivileged(scope, stored.spec);
  const mounts = [next, stored ?? next].flatMap(({ spec }) => mountsOf(spec.task));
  const limited = (each: ServiceSpec): ServiceSpec =>
    scope.facts.isPreview(scope.stack) ? previewSpec(each, stored?.spec) : each;
  const spec = isRemoval ? next.spec : confinedSpec(scope, limited(next.spec), stored);
  // During a canary, most tasks run an earlier spec.
  if (!isRemoval && next.previousSpec && next.previousSpec !== stored?.spec)
    checkUnprivileged(scope, next.previousSpec);
  if (GATES.deployers.isAddedBy(spec, stored?.spec)) checkGates(tx, [GATES.deployers]);
  claimVolumes(
    tx,
    scope,
    mounts.map(({ source }) => source),
  );
  return {
    ...next,
    spec,
    previousSpec: next.previousSpec && withConfinedLabel(scope, limited(next.previousSpec)),
  };
}

function checkRecord(tx: WriteTx, deployer: Deployer, change: Change): void {
  const { stacks } = deployer;
  // These accompany the write of a service or an image, which is checked.
  if (
    changesRevisions(change) ||
    [IMAGE_PUSHES, FEATURES_IN_USE].some((kind) => kind.isChangedBy(change))
  )
    return;
  const image = IMAGES.keyChangedBy(change);
  const job = tx.services.get(
    JOB_HISTORIES.keyChangedBy(change) ?? ONE_OFF_LEASES.keyChangedBy(change) ?? "",
  );
  const project = projectChangedBy(change);
  if (image !== undefined) checkOwnImage(claimStack(tx, stacks, image.split("/")[0]), image);
  else if (project !== undefined) checkOwnProject(claimStack(tx, stacks, project), project);
  else if (job) confineJob(tx, claimScope(tx, deployer, job.spec.annotations), job);
  else deny(change.object.id, "this needs the role admin");
}

/** A run writes no spec, but starts tasks. */
function confineJob(tx: WriteTx, scope: StackScope, job: Service): void {
  checkNotTaken(tx, scope.stack);
  checkUnprivileged(scope, job.spec);
  const spec = withConfinedLabel(scope, job.spec);
  if (!GATES.deployers.isAddedBy(spec, job.spec)) return;
  checkGates(tx, [GATES.deployers]);
  tx.update("service", { ...job, spec });
}
