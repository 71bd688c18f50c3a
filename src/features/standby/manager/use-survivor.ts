import { notFound, orPrecondition, precondition } from "../../../manager/validation/refuse.ts";
import { checkGates } from "../../../manager/validation/validate-features.ts";
import { changeHome } from "../../../manager/volumes/locks.ts";
import { volumeView, VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import { type UseCopyRequest, makeFailover } from "../../../model/generated/types.ts";
import { GATES } from "../../../model/node/feature-gate.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { untilListed, type CommandCall } from "../../volumes/manager/command-call.ts";
import { planSurvivor, replacementProblem, type SurvivorPlan } from "../core/survivor-plan.ts";
import { markFormerCopies } from "./promote.ts";
import { noFacts, poolOrder } from "./standby-call.ts";
import type { Standbys } from "./standbys.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import { withFailover } from "../../../manager/volumes/core/failovers.ts";

/** Makes a surviving copy the home of its volumes. After an interruption, they are ordinary copies on that node. */
export function useSurvivor(
  standbys: Standbys,
  command: CommandCall,
  request: UseCopyRequest,
): Promise<void> {
  const plan = command.store.view((tx) => {
    checkGates(tx, [GATES.volumeHomes]);
    return orPrecondition(planSurvivor(volumeView(tx), request));
  });
  const { node, pool, names } = plan;
  return standbys.command(command, names, async (call) => {
    const send = (action: "pool-vacate" | "pool-promote") =>
      call.relay.call(
        node,
        poolOrder(action, { id: pool.poolId, base: pool.snapshot }, pool.names),
        call.signal,
      );
    call.store.view((tx) => orPrecondition(planSurvivor(volumeView(tx), request)));
    await send("pool-vacate");
    const replies = await send("pool-promote");
    if ((replies[0]?.pool ?? noFacts(node)).isLost)
      precondition(
        `${displayName(node)} cannot open that copy: see "skein volume copies ls" there`,
      );
    await untilListed(call, node, names, "usable", replies);
    await call.update((tx) => commit(tx, call, plan));
    call.log.warn("used a surviving copy", { volume: names.join(", "), nodeId: node.id });
    await markFormerCopies(call, plan);
  });
}

function commit(tx: WriteTx, call: CommandCall, plan: SurvivorPlan): void {
  // If the home has returned by now, it has more data.
  const problem = replacementProblem(volumeView(tx), plan);
  if (problem !== undefined) precondition(problem);
  const node = tx.nodes.get(plan.node.id) ?? notFound("node", plan.node.id);
  const atMs = Math.floor(call.clock.wallMs());
  const lostSinceMs = Math.min(atMs - 1, plan.pool.copiedMs);
  for (const name of plan.names) {
    const { nodeId = "", hostname = "" } = VOLUME_HOMES.get(tx, name) ?? {};
    changeHome(tx, call, name, node);
    const home = VOLUME_HOMES.get(tx, name);
    if (!home || nodeId === "" || nodeId === node.id) continue;
    VOLUME_HOMES.put(
      tx,
      name,
      withFailover(home, makeFailover({ atMs, lostSinceMs, nodeId, hostname })),
    );
  }
}
