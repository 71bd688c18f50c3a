import { ageText, bytesText, capitalized, cpusText } from "../../../model/board/text.ts";
import type { ScalingRecord, Service } from "../../../model/generated/types.ts";
import { loadTargetsOf, replicaRangeOf } from "../../../model/labels/autoscaling.ts";

const LISTED_CHANGES = 3;

/** Returns nothing for a service that is not autoscaled. */
export function explainScaling(
  { spec }: Service,
  record: ScalingRecord | undefined,
  nowMs: number,
): readonly string[] {
  const range = replicaRangeOf(spec);
  if (!range) return [];
  if (spec.replicated?.replicas === 0) {
    return ["Autoscaling rests while the service has 0 replicas. Scale it up to resume."];
  }
  const targets = loadTargetsOf(spec).map(({ metric, amount }) =>
    metric === "cpus" ? `${cpusText(amount)} CPUs` : bytesText(amount),
  );
  const changes = (record?.changes ?? []).slice(-LISTED_CHANGES).reverse();
  return [
    `It is autoscaled between ${range.min} and ${range.max} replicas, to keep tasks at ${targets.join(" and ")}.`,
    ...(record && record.obstacle !== "" ? [`${capitalized(record.obstacleDetail)}.`] : []),
    ...changes.map(
      ({ atMs, from, to, reason }) =>
        `It was scaled from ${from} to ${to} replicas ${ageText(Math.max(0, nowMs - atMs))} ago, because ${reason}.`,
    ),
  ];
}
