import { OperationalError } from "../../../../base/errors.ts";
import type { HistoryPolicy, VolumeChunk } from "../../../../model/generated/types.ts";
import { childController } from "../../../../system/async/deadline.ts";
import type { CommandCall } from "../../../volumes/manager/command-call.ts";
import { planLink } from "../../../volumes/manager/plan-link.ts";
import type { PointCopy } from "../../core/point-copies.ts";
import type { PointHolder } from "../points.ts";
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
  { point, source, target, isSpared }: PointCopy<PointHolder>,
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
    return (reply?.pool ?? noFacts(target.node)).refusal === "";
  } finally {
    controller.abort(new OperationalError("cancelled", "The command has ended"));
    release();
    await replies.return(undefined);
  }
}
