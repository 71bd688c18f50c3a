import type { Store } from "../../manager/store/store.ts";
import { NodeRole } from "../../model/generated/types.ts";
import type { RaftId } from "../../raft/core/messages.ts";
import { explainUnsafeRemoval } from "../../raft/removal.ts";
import { isReplicating, type RaftStatus } from "../../raft/status.ts";
import type { Context } from "../../system/context.ts";

export interface DeadManagersDeps extends Pick<Context, "clock" | "log"> {
  readonly raft: { status(): RaftStatus };
  readonly store: Store;
  /** Managers that are unreachable for this long are demoted. Default: never. */
  readonly deadManagerMs?: number | undefined;
}

const POLL_MS = 1000;

/**
 * Demotes long-unreachable managers one at a time, so that the next failure does not cost the
 * quorum. A demoted node that returns runs as a worker. The timers restart with each new leader.
 */
export async function runDeadManagers(deps: DeadManagersDeps, signal: AbortSignal): Promise<void> {
  const { raft, clock, deadManagerMs } = deps;
  if (deadManagerMs === undefined) return;
  let unreachableSince: ReadonlyMap<RaftId, number> = new Map();
  while (!signal.aborted) {
    const status = raft.status();
    const nowMs = clock.monotonicMs();
    const unreachable = status.members.filter((member) => !isReplicating(member));
    unreachableSince = new Map(
      unreachable.map(({ raftId }) => [raftId, unreachableSince.get(raftId) ?? nowMs]),
    );
    const dead = unreachable.find(
      ({ raftId }) => nowMs - (unreachableSince.get(raftId) ?? nowMs) >= deadManagerMs,
    );
    if (dead && explainUnsafeRemoval(status.members, dead.raftId) === undefined) {
      await demote(deps, dead.nodeId, signal);
    }
    await clock.sleep(POLL_MS, signal);
  }
}

async function demote(
  { store, log }: DeadManagersDeps,
  nodeId: string,
  signal: AbortSignal,
): Promise<void> {
  try {
    const demoted = await store.update((tx) => {
      const node = tx.nodes.get(nodeId);
      if (node?.spec.desiredRole !== NodeRole.MANAGER) return false;
      tx.update("node", { ...node, spec: { ...node.spec, desiredRole: NodeRole.WORKER } });
      return true;
    });
    if (demoted) log.warn("demoting a manager that has been unreachable for too long", { nodeId });
  } catch (error) {
    if (!signal.aborted) log.warn("failed to demote an unreachable manager", { nodeId, error });
  }
}
