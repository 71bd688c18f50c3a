import { ignoreNotFound } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Mount } from "../../../../cli/engine-api/container.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { TaskSpec } from "../../../../model/generated/types.ts";
import { serviceKeyOf } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { hasSucceeded } from "../../../../model/projects/releases.ts";
import type { HeldProject } from "./held-project.ts";
import { readRelease } from "./project-client.ts";
import { isOneOff } from "../stack/stack-labels.ts";
import { storageSpecOf } from "./changed-sources.ts";
import { composeNameOf } from "../../core/project/project-services.ts";

/** Keeps the record well below its size limit, which must never prevent a removal. */
const MAX_REMOVED_CHARS = 64 * 1024;

/** Records where these services have their data. Call it before they are removed. */
export async function recordRemoval(
  held: HeldProject,
  stack: string,
  services: readonly Service[],
): Promise<void> {
  const release = held.releases.at(-1)?.number;
  if (release === undefined) return;
  const added = services
    .filter((each) => !isOneOff(each))
    .map((each) => {
      const { Mounts = [], Labels: all = {} } = each.Spec.TaskTemplate.ContainerSpec ?? {};
      const Labels = Object.fromEntries(
        Object.entries(all).filter(([key]) => key === LABELS.directories.key),
      );
      const storage =
        Mounts.length > 0
          ? storageSpecOf({ ContainerSpec: { Mounts: Mounts.map(withoutCredentials), Labels } })
          : undefined;
      return { service: composeNameOf(stack, each), storage, release };
    });
  const older = (held.record?.removed ?? []).filter(
    ({ service }) => !added.some((each) => each.service === service),
  );
  let chars = 0;
  await held.update({
    removed: [...added, ...older].filter(
      (each) => (chars += JSON.stringify(each).length) <= MAX_REMOVED_CHARS,
    ),
  });
}

/** A driver's options can contain a password. Only those of a wrapped bind mount identify the source. */
function withoutCredentials(mount: Mount): Mount {
  const driver = mount.VolumeOptions?.DriverConfig;
  if (!driver?.Options || /\br?bind\b/.test(driver.Options["o"] ?? "")) return mount;
  const Options = Object.fromEntries(Object.keys(driver.Options).map((key) => [key, ""]));
  return {
    ...mount,
    VolumeOptions: { ...mount.VolumeOptions, DriverConfig: { ...driver, Options } },
  };
}

/** Returns the last specs of the services `keys`: the present one, or else the newer of a removal's and a release's. */
export async function formerSpecs(
  { client }: CommandContext,
  stack: string,
  keys: readonly string[],
  { existing, held }: { readonly existing: readonly Service[]; readonly held: HeldProject },
): Promise<ReadonlyMap<string, TaskSpec | undefined>> {
  const specs = new Map<string, TaskSpec | undefined>(
    existing.map((each) => [composeNameOf(stack, each), storageSpecOf(each.Spec.TaskTemplate)]),
  );
  const removed = held.record?.removed ?? [];
  const addRemovedSince = (number: number): void => {
    for (const { service, storage, release } of removed)
      if (release >= number && !specs.has(service)) specs.set(service, storage);
  };
  for (const { number, inherited } of held.releases.filter(hasSucceeded).toReversed()) {
    addRemovedSince(number);
    if (keys.every((key) => specs.has(key))) break;
    const contents = await readRelease(client, stack, number).catch(ignoreNotFound);
    for (const { annotations, task } of contents?.specs ?? []) {
      const key = serviceKeyOf(stack, annotations.name, annotations.labels);
      const isOlder = inherited.includes(key) && removed.some(({ service }) => service === key);
      if (!specs.has(key) && !isOlder) specs.set(key, task);
    }
  }
  addRemovedSince(0);
  return specs;
}

/** For a project without services. `service rm` and older releases record no removal, and a deployer's is not trusted. */
export function warnOfUnknownSpecs(
  { stderr }: CommandContext,
  { releases, record }: HeldProject,
  keys: readonly string[],
): void {
  for (const key of keys) {
    const last = releases.findLast((each) => hasSucceeded(each) || each.changed.includes(key));
    if (
      !last ||
      hasSucceeded(last) ||
      record?.removed.some(({ release }) => release >= last.number)
    )
      continue;
    stderr.write(
      `WARNING: the mounts of ${key} in release ${last.number} are unknown. If they have changed since, its data stays behind: see "skein volume ls"\n`,
    );
  }
}
