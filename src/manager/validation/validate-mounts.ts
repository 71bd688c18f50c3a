import { Mount_Type, type ServiceSpec } from "../../model/generated/types.ts";
import { MAX_MOUNTS, MAX_VOLUME_NAME_CHARS, mountsOf } from "../../model/task/named-volumes.ts";
import { invalid } from "./refuse.ts";

/** Linux's PATH_MAX. */
const MAX_TARGET_CHARS = 4096;

/** What `stored` already has may stay. */
export function checkMountLimits(spec: ServiceSpec, stored?: ServiceSpec): void {
  const [mounts, former] = [mountsOf(spec.task), stored ? mountsOf(stored.task) : []];
  if (mounts.length > Math.max(MAX_MOUNTS, former.length))
    invalid(
      `Mounts: a service can have ${MAX_MOUNTS}, not ${mounts.length}: mount a common parent instead`,
    );
  const kept = new Set(former.flatMap(({ source, target }) => [source, target]));
  for (const { type, source, target } of mounts) {
    if (type === Mount_Type.VOLUME && source.length > MAX_VOLUME_NAME_CHARS && !kept.has(source))
      invalid(
        `Mounts.Source: a volume's name can have ${MAX_VOLUME_NAME_CHARS} characters: shorten it`,
      );
    if (target.length > MAX_TARGET_CHARS && !kept.has(target))
      invalid(`Mounts.Target: a path can have ${MAX_TARGET_CHARS} characters: shorten it`);
  }
}
