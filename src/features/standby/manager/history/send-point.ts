import { OperationalError } from "../../../../base/errors.ts";
import { precondition } from "../../../../manager/validation/refuse.ts";
import type { HistoryPolicy, Point, VolumeChunk } from "../../../../model/generated/types.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { childController } from "../../../../system/async/deadline.ts";
import type { CommandCall } from "../../../volumes/manager/command-call.ts";
import { planLink } from "../../../volumes/manager/plan-link.ts";
import type { PointCopy, PointListing } from "../../core/point-copies.ts";
import { missingNames } from "../../core/points.ts";
import { orderPoints, type PointHolder } from "../points.ts";
import { unlessStalled, type Allow } from "../stall.ts";
import { noFacts, poolOrder } from "../standby-call.ts";
import { RELAYED_BYTES } from "../transfer.ts";

/** Both nodes pause for rounds, and list every file. */
const SILENCE_MS = 600_000;

interface CopyTerms {
  readonly names: readonly string[];
  readonly basePointId: string;
  readonly policy: HistoryPolicy;
}

/** Returns false if the target's budget has no room for the point. */
export async function sendPoint(
  call: CommandCall,
  { point, source, target, isSpared }: PointCopy<PointHolder & PointListing>,
  { names, ...terms }: CopyTerms,
): Promise<boolean> {
  const { relay, clock } = call;
  const pool = { ...terms, point, isSpared, nowMs: Math.floor(clock.wallMs()) };
  const links = planLink(call, source.node, target.node, RELAYED_BYTES);
  const send = {
    ...poolOrder("pool-send-point", { ...pool, id: source.poolId }, names),
    ...links.source,
  };
  const receive = {
    ...poolOrder("pool-receive-point", { ...pool, id: target.poolId }, names),
    ...links.target,
  };
  const { controller, release } = childController(call.signal);
  const replies = relay.stream(source.node, send, controller.signal);
  async function* chunks(allow: Allow): AsyncGenerator<VolumeChunk> {
    for await (const { chunk } of replies) {
      allow(SILENCE_MS);
      if (chunk) yield chunk;
    }
  }
  try {
    const [reply] = await unlessStalled(call, target.node, SILENCE_MS, (signal, allow) =>
      relay.call(target.node, receive, signal, chunks(allow)),
    );
    const fits = (reply?.pool ?? noFacts(target.node)).refusal === "";
    if (fits && target.points.some(({ id }) => id === point.id))
      await checkCompleted(call, target, point);
    return fits;
  } finally {
    controller.abort(new OperationalError("cancelled", "The command has ended"));
    release();
    await replies.return(undefined);
  }
}

/** Up to release 0.6, a node adds no volumes to a point that it has, but reports success. */
async function checkCompleted(call: CommandCall, target: PointHolder, point: Point): Promise<void> {
  const { points } = await orderPoints(call, target);
  const missing = points.some(({ id }) => id === point.id) ? missingNames(point, points) : [];
  if (missing.length > 0)
    precondition(
      `${displayName(target.node)} has not added volume ${missing.join(", ")} to a point that it has: upgrade it`,
    );
}
