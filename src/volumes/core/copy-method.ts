import { err, ok, type Result } from "../../base/result.ts";
import {
  makeCopySource,
  type CopySource,
  type Mount,
  type Service,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { directoriesOf, hostPathOf, isInside } from "../../model/task/directories.ts";
import { isNamedVolume, mountsOf } from "../../model/task/named-volumes.ts";
import type { VolumeUse } from "./copies.ts";

const STRONGEST_FIRST = ["pause", "live", "off"] as const;

interface DataMount {
  readonly service: Service;
  readonly mount: Mount;
  readonly name: string;
  /** The mounted part of the volume or directory. */
  readonly subpath: string;
}

/**
 * Returns how a backup copies the volume. If its writers' labels differ, the strongest method
 * applies. `uses` identifies the mounts whose source is a template.
 */
export function copySourceOf(
  name: string,
  services: readonly Service[],
  uses: readonly VolumeUse[] = [],
): Result<CopySource, string> {
  const isMount = (each: DataMount): boolean =>
    each.name === name ||
    uses.some(
      (use) =>
        use.name === name && use.service.id === each.service.id && use.mount.source === each.name,
    );
  const mounts = [...new Set(services)].flatMap(dataMountsOf).filter(isMount);
  const writers = mounts.filter(({ mount }) => !mount.readonly);
  const labels = (writers.length > 0 ? writers : mounts).map(
    ({ service }) => service.spec.annotations.labels,
  );
  const limits = labels.flatMap((each) => LABELS.backupPauseLimit.find(each) ?? []);
  const pauseLimitMs = Math.round(
    limits.length > 0 ? Math.min(...limits) : LABELS.backupPauseLimit.read({}),
  );
  for (const writer of writers) {
    const command = commandOf(writer);
    if (!command) continue;
    return command.ok ? ok(makeCopySource({ name, pauseLimitMs, ...command.value })) : command;
  }
  const methods = labels.map((each) => LABELS.backupMethod.read(each));
  const method = STRONGEST_FIRST.find((each) => methods.includes(each)) ?? "pause";
  return ok(makeCopySource({ name, method, pauseLimitMs }));
}

/** Returns undefined if the service has no command, or one for another mount. */
function commandOf({
  service,
  mount,
  subpath,
}: DataMount): Result<Partial<CopySource>, string> | undefined {
  const { name, labels } = service.spec.annotations;
  const command = LABELS.backupCommand.read(labels);
  if (command === undefined) return undefined;
  const written = dataMountsOf(service).filter((each) => !each.mount.readonly);
  const targets = [...new Set(written.map((each) => normal(each.mount.target)))];
  const path = normal(LABELS.backupPath.read(labels) ?? (targets.length === 1 ? mount.target : ""));
  const innermost = targets.toSorted().findLast((each) => isInside(path, each));
  if (innermost === undefined)
    return err(
      `set ${LABELS.backupPath.key} on ${name} to the directory that its backup command archives, in ${targets.join(" or ")}`,
    );
  if (innermost !== normal(mount.target)) return undefined;
  const inner = normal(`${subpath}/${path.slice(innermost.length)}`).slice(1);
  return ok({ method: "command", command, serviceId: service.id, subpath: inner });
}

function dataMountsOf(service: Service): readonly DataMount[] {
  return mountsOf(service.spec.task).flatMap((mount) => {
    if (isNamedVolume(mount))
      return { service, mount, name: mount.source, subpath: mount.volumeOptions?.subpath ?? "" };
    const source = hostPathOf(mount) ?? "";
    return directoriesOf(service.spec.task)
      .filter(({ path }) => isInside(source, path))
      .map(({ name, path }) => ({ service, mount, name, subpath: source.slice(path.length) }));
  });
}

function normal(path: string): string {
  return `/${path.split("/").filter(Boolean).join("/")}`;
}
