import { OperationalError, errorCodeOf, reasonOf } from "../../base/errors.ts";
import { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import { makeJoinRequest } from "../../model/generated/types.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import { corruptionError } from "../../raft/disk/records.ts";
import { RaftNode } from "../../raft/node.ts";
import type { EpochOptions, RaftNodeOptions } from "../../raft/options.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { newRaftId } from "../../system/entropy.ts";
import type { Storage } from "../../system/storage/storage.ts";
import { RaftMembershipService } from "../../wire/generated/services.ts";
import { checkEpoch, epochOfManager } from "../lifecycle/newest-cluster.ts";
import type { NodeState } from "../state/state-file.ts";
import { lostNodes } from "./lost-nodes.ts";
import type { ManagerContext, ManagerOptions } from "./manager-deps.ts";

/**
 * An election makes every node reconnect. In a large cluster, that stalls the new leader for long
 * enough to cause the next election, unless the timeout grows with the number of nodes.
 */
const ELECTION_MS_PER_NODE = 0.5;

/** Timeout of one Join call, which may be forwarded to the leader. */
const JOIN_MS = 10_000;
const JOIN_RETRY_MS = 500;

type OpenRaftDeps = Omit<ManagerContext, "directory" | "transport" | "certificates"> &
  Omit<ManagerOptions, "credentials" | "saveStateVersion" | "memberState" | "onInvited">;

type RaftIdentity = Pick<
  NodeState,
  "nodeId" | "clusterId" | "advertiseAddress" | "raftId" | "seenEpoch" | "formerManagers"
>;

/** Restarts this node's raft member from `storage`, or bootstraps or joins a group if it is empty. */
export async function openRaft(
  deps: OpenRaftDeps,
  state: RaftIdentity,
  storage: Storage,
  signal: AbortSignal,
): Promise<{ readonly raft: RaftNode; readonly store: ReplicatedStore }> {
  const store = new ReplicatedStore({ ...deps, log: deps.log.child("store") });
  const epochs: EpochOptions = {
    seenEpoch: state.seenEpoch ?? 0,
    formerManagers: state.formerManagers ?? [],
    organization: state.clusterId,
    address: state.advertiseAddress,
    onFormerManagers: deps.saveFormerManagers,
    lostNodes: () => lostNodes(store, state.advertiseAddress),
  };
  const minElectionMs = (): number => ELECTION_MS_PER_NODE * store.nodeCount;
  const { advertiseAddress: address } = state;
  const isDockerNode = (nodeId: string): boolean => {
    const node = store.view((tx) => tx.nodes.get(nodeId));
    return node !== undefined && isDockerEngine(node);
  };
  const fromStore = { stateMachine: store, minElectionMs, isDockerNode };
  const options = { ...deps, ...fromStore, address, epochs, storage };
  return { raft: await openRaftNode(deps, state, options, signal), store };
}

async function openRaftNode(
  deps: OpenRaftDeps,
  state: RaftIdentity,
  options: RaftNodeOptions,
  signal: AbortSignal,
): Promise<RaftNode> {
  const { nodeId, advertiseAddress: address } = state;
  try {
    const raft = deps.forceNewCluster
      ? await RaftNode.forceNewCluster(options, { nodeId, address })
      : await RaftNode.restart(options);
    checkOwner(state, raft.raftId);
    return raft;
  } catch (error) {
    // `failedPrecondition` means that the log is not initialized yet.
    if (errorCodeOf(error) !== "failedPrecondition" || deps.forceNewCluster) throw error;
    if (state.raftId !== undefined) {
      throw corruptionError(
        "the member's identity",
        `it is missing, and this is member ${state.raftId}`,
      );
    }
  }
  if (deps.initialObjects) {
    return RaftNode.bootstrap(options, { raftId: newRaftId(deps.entropy), nodeId, address });
  }
  return RaftNode.join(options, await requestAdmission(deps, state, signal));
}

/** Rejects a log copied from another member: it contains that member's votes. */
function checkOwner(state: RaftIdentity, raftId: bigint): void {
  if (state.raftId === undefined || state.raftId === String(raftId)) return;
  const problem = `it belongs to member ${raftId}, but this is member ${state.raftId}`;
  throw corruptionError("the member's identity", problem);
}

/** Docker's managers also return `failedPrecondition` while the leader changes. */
function isFinal(error: unknown): boolean {
  const code = errorCodeOf(error);
  if (code === "failedPrecondition") return reasonOf(error) !== "notLeader";
  return code === "permissionDenied";
}

/** Tries the managers in turn until one admits this node to the raft group. */
async function requestAdmission(
  deps: OpenRaftDeps,
  { advertiseAddress: address, seenEpoch = 0 }: RaftIdentity,
  signal: AbortSignal,
): Promise<Parameters<typeof RaftNode.join>[1]> {
  const { clock, dialer, log } = deps;
  for (;;) {
    let lastError: unknown;
    for (const remote of deps.managers().filter((each) => each !== address)) {
      const channel = dialer.certified(remote);
      try {
        const { raftId, members } = await withDeadline(clock, JOIN_MS, signal, async (deadline) => {
          // A replaced cluster would mistake this node for the member whose log it has archived.
          if (seenEpoch > 0) {
            checkEpoch((await epochOfManager(channel, deadline)) ?? 0, seenEpoch, remote);
          }
          const request = makeJoinRequest({ addr: address });
          return channel.unary(RaftMembershipService.Join, request, { signal: deadline });
        });
        return { raftId, members };
      } catch (error) {
        lastError = error;
        log.warn("not admitted as a manager yet", { address: remote, error });
        if (isFinal(error)) throw error;
      } finally {
        channel.close();
      }
    }
    if (signal.aborted) {
      throw new OperationalError("unavailable", "No manager admitted this node", {
        cause: lastError,
      });
    }
    await clock.sleep(JOIN_RETRY_MS, signal);
  }
}
