import type { ServiceSpec } from "../../model/generated/types.ts";
import { loadTargetsOf, withReplicaCount } from "../../model/labels/autoscaling.ts";
import { MAX_TARGET_PERCENT } from "../../model/labels/schema/scaling-types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { mountsNeedingHome, needsHome } from "../../model/task/named-volumes.ts";
import { invalid } from "./refuse.ts";

/** Rejects autoscaling that could never act, or that would separate replicas from their data. */
export function validateScaling(spec: ServiceSpec): void {
  const range = LABELS.scale.read(spec.annotations.labels);
  if (!range) return;
  if (!spec.replicated) refuse(LABELS.scale.key, "only a replicated service can be autoscaled");
  for (const { metric, amount, limit } of loadTargetsOf(spec)) {
    const { key } = metric === "cpus" ? LABELS.scaleCpu : LABELS.scaleMemory;
    if (amount === 0) {
      refuse(
        key,
        "a percentage needs a memory limit or reservation. Add one, or give a size such as 256M",
      );
    }
    if (limit > 0 && Math.round((100 * amount) / limit) > MAX_TARGET_PERCENT) {
      refuse(key, `the target must be at most ${MAX_TARGET_PERCENT}% of the task's limit`);
    }
  }
  const largest = withReplicaCount(spec, range.max);
  const split = mountsNeedingHome(withReplicaCount(spec, range.min)).find(
    (mount) => !needsHome(largest, mount),
  );
  if (!split) return;
  refuse(
    LABELS.scale.key,
    `a second replica would get its own empty volume ${split.source}. ` +
      `Set ${LABELS.sharedVolumes.key}=true, or put {{.Task.Slot}} in the volume's name`,
  );
}

function refuse(key: string, problem: string): never {
  invalid(`Annotations: label ${key}: ${problem}`);
}
