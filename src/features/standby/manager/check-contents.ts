import { must } from "../../../base/assert.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { Node } from "../../../model/generated/types.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { afterCheck, differenceOf, type Digests } from "../core/content-check.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { sameGroup, observe } from "./records.ts";
import { homeNodeOf, noFacts, poolOrder, standbyOf } from "./standby-call.ts";

/** Has the home and the standby read the recorded snapshot, and records whether their files differ. */
export async function checkContents(
  call: CommandCall,
  group: StandbyGroup,
  isUrgent: boolean,
): Promise<void> {
  const { record, node: standby } = standbyOf(call, group);
  const digests: Digests[] = [];
  const read = async (node: Node, id: string, signal: AbortSignal): Promise<void> => {
    const order = poolOrder("pool-check", { id, snapshot: record.snapshot, isUrgent });
    const [reply] = await call.relay.call(node, order, signal);
    digests.push(reply?.pool?.contentsDigest ? reply.pool : noFacts(node));
  };
  await runConcurrently(call.signal, [
    (signal) => read(homeNodeOf(call, group), group.poolId, signal),
    (signal) => read(standby, record.poolId, signal),
  ]);
  const difference = differenceOf(must(digests[0], "a reply"), must(digests[1], "a reply"));
  const contentCheck = afterCheck(record.contentCheck, difference, Math.floor(call.clock.wallMs()));
  await call.update((tx) => {
    // A whole copy may have replaced the files that were read.
    if (deepEqual(sameGroup(tx, group).record?.contentCheck, record.contentCheck))
      observe(tx, record, { contentCheck });
  });
  const fields = { volume: group.names.join(", "), nodeId: standby.id, reason: difference };
  if (difference !== "") call.log.warn("a standby differs from its home", fields);
}
