import type { Incident, VolumeHome } from "../../../model/generated/types.ts";
import { mountsOf } from "../../../model/task/named-volumes.ts";
import { pointTimeText } from "../../../model/time.ts";
import { subjectOf, type Maintenance } from "../../board/outages/maintenance.ts";
import { RELATED_MS, reaches, type Review } from "./review.ts";

/** Returns the incident that this work already has. A drain interrupts one service after the other. */
export function maintenanceIncident(
  { book }: Review,
  { subjectId, cause }: Maintenance,
  startMs: number,
): Incident | undefined {
  return book.latest(
    (each) =>
      each.kind === "maintenance" &&
      each.subjectId === subjectId &&
      reaches(each, startMs - (each.cause === cause ? RELATED_MS : 0)),
  );
}

/** Records a completed rewind or restore, with the writes that it gave up. A failover belongs to its host's incident. */
export function reviewLoss(
  review: Review,
  { name: volume, rewind, losses }: VolumeHome,
  before: VolumeHome | undefined,
): void {
  const { tx, book, nowMs } = review;
  const loss = losses.at(-1);
  if (!loss || loss.cause === "failover") return;
  const { fromMs, toMs } = loss;
  if (before?.losses.some((each) => each.toMs === toMs)) return;
  const hasIt = ({ lostWrites }: Incident): boolean =>
    lostWrites.some((each) => each.volume === volume && each.toMs === toMs);
  if ((!before && nowMs - toMs > RELATED_MS) || book.latest(hasIt)) return;
  const subjectIds = tx.services
    .all()
    .filter(({ spec }) => mountsOf(spec.task).some(({ source }) => source === volume))
    .map(subjectOf);
  const keptAs = loss.cause === "rewind" ? rewind?.keptAs : undefined;
  const cause = `Volume ${volume} was ${keptAs ? "rewound" : "restored"} to ${pointTimeText(fromMs)}`;
  const incident =
    subjectIds.flatMap(
      (subjectId) => maintenanceIncident(review, { subjectId, cause }, toMs) ?? [],
    )[0] ?? book.open("maintenance", subjectIds[0] ?? volume, toMs, cause);
  if (!incident) return;
  book.note(
    incident.id,
    nowMs,
    keptAs ? `Rewound ${volume}, and kept its former data as ${keptAs}` : `Restored ${volume}`,
  );
  book.change(incident.id, ({ lostWrites }) => ({
    lostWrites: [...lostWrites, { volume, fromMs, toMs, keepsConfirmed: false }],
  }));
}
