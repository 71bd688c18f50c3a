import { err, ok, type Result } from "../../../base/result.ts";
import {
  makeCopySource,
  type CopySource,
  type Mount,
  type Service,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { directoriesOf, hostPathOf, isInside } from "../../../model/task/directories.ts";
import { mountsOf } from "../../../model/task/named-volumes.ts";
import { isNamedVolume } from "../../../model/task/mount-kind.ts";
import type { VolumeUse } from "./copies.ts";
import { memoize } from "../../../base/object/memoize.ts";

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
  const all = [...new Set(services)].flatMap((service) => {
    const sources = uses.flatMap((use) =>
      use.name === name && use.service.id === service.id ? use.mount.source : [],
    );
    return [...new Set([name, ...sources])].flatMap(
      (each) => dataMountsByName(service).get(each) ?? [],
    );
  });
  const isDirectory = all.some(({ mount }) => !isNamedVolume(mount));
  const mounts = all.filter(({ service, mount }) => {
    // A deployer does not decide how the data of others is saved.
    const shared = service.spec.annotations.labels[LABELS.confined.key]?.split(",");
    return !shared || !(isDirectory || shared.includes(mount.source));
  });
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

const dataMountsByName = memoize((service: Service) =>
  Map.groupBy(dataMountsOf(service), ({ name }) => name),
);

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
