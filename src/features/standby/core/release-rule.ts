import { hasFormerWriter } from "../../../manager/volumes/core/confirmations.ts";
import { dataProblem } from "../../../manager/volumes/core/problems.ts";
import { isRewinding } from "../../../manager/volumes/core/rewinding.ts";
import { standbyRecordOf } from "../../../manager/volumes/core/standby.ts";
import { currentHome, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { isDownOrRemoved, isUp } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { takesRounds } from "./next-step.ts";

/** Replies wait this long for a round. It leaves time to answer within the proxy's limit. */
export const ROUND_WAIT_MS = 30_000;

/** What the leader has timed for a volume whose replies wait. */
export interface ReplyWait {
  /** Time for which replies have waited without a round. */
  readonly waitedMs: number;
  /** True from an unprotected release until a round has taken less than `ROUND_WAIT_MS`. */
  readonly isSlow: boolean;
}

export type ReplyVerdict =
  /** The home may be about to fail over, or its data to be replaced. Only a round releases the replies. */
  | "held"
  /** They wait for a round, for a limited time. */
  | "waiting"
  /** No round is to be expected in time. They leave once the volume is recorded as unprotected. */
  | "unprotected"
  /** Like "unprotected", but only because of an earlier release. */
  | "passing";

/** Decides on the replies whose writes to this volume no round has copied yet. */
export function replyVerdictOf(view: VolumeView, name: string, wait: ReplyWait): ReplyVerdict {
  const home = currentHome(view, name);
  const node = view.nodes.get(home?.nodeId ?? "");
  if (!home || !isUp(node) || isRewinding(home) || dataProblem(view, home) !== undefined)
    return "held";
  if (hasFormerWriter(view, home)) return "held";
  const record = standbyRecordOf(view, name);
  const standby = view.nodes.get(record?.nodeId ?? "");
  if (!record?.names.includes(name) || (isDownOrRemoved(standby) && !takesRounds(standby)))
    return "unprotected";
  // A dead disk must lead to the failover, which a release would block.
  if (isEvacuated(node) || record.isFrozen) return "held";
  if (wait.waitedMs >= ROUND_WAIT_MS) return "unprotected";
  return wait.isSlow && home.unprotectedMs > 0 ? "passing" : "waiting";
}
