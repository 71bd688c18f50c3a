import { internalLabel } from "../schema/label.ts";

/** The rows of `LABELS` that steer the leadership during a takeover or hand-back. */
export const TAKEOVER_LABELS = {
  pilot: internalLabel(
    "skein.pilot",
    "node",
    "Present on the temporary manager of a takeover or hand-back, which leads only if no other Skein manager can",
  ),
  yieldToDocker: internalLabel(
    "skein.yield-to-docker",
    "node",
    "Present at the end of a hand-back: Docker's managers lead while this node is a Raft member",
  ),
};
