import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import { makeJoinRequest } from "../../model/generated/types.ts";
import { corruptionError } from "../../raft/disk/records.ts";
import type { RunOutcome } from "../../raft/driver/driver.ts";
import { RaftNode } from "../../raft/node.ts";
import type { EpochOptions, RaftLimits, RaftNodeOptions, RaftTiming } from "../../raft/options.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { RpcListener, RpcTransport } from "../../rpc/rpc-transport.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import { newRaftId } from "../../system/entropy.ts";
import type { Dialer } from "../../system/rpc.ts";
import type { Storage } from "../../system/storage/storage.ts";
import { RaftMembershipService } from "../../wire/generated/services.ts";
import type { GossipSeams } from "../engine/engine-gossip.ts";
import { checkEpoch, epochOfManager } from "../newest-cluster.ts";
import type { MemberFiles } from "../state/member-files.ts";
import type { NodeState } from "../state/state-file.ts";
import { healthRoutes } from "./health.ts";
import type { InitialObjects } from "./initial-objects.ts";
import { lostNodes } from "./lost-nodes.ts";
import { Manager } from "./manager.ts";

export interface ManagerLifeDeps extends Context {
  readonly dialer: Dialer;
  readonly directory: MemberFiles;
  readonly carrier: RpcTransport;
  readonly timing: RaftTiming;
  readonly limits?: Partial<RaftLimits>;
  readonly credentials: () => NodeCredentials;
  /** Managers that could admit this one, `host:port` each. */
  readonly managers: () => readonly string[];
  /** Set where this node makes a cluster. */
  readonly initialObjects?: InitialObjects | undefined;
  readonly deadManagerMs?: number | undefined;
  readonly gossip?: GossipSeams | undefined;
  /** Stores the managers that a forced cluster has given up. */
  readonly saveFormerManagers: (addresses: readonly string[]) => void;
  /** This manager is to go on forceNewCluster: the others are lost for ever. */
  readonly forceNewCluster: boolean;
}

/** A call to a manager that may or may not be the leader, or there. */
const JOIN_MS = 10_000;
const JOIN_RETRY_MS = 500;

/** One life of this node as a manager: its port, its raft member and what it leads with. */
export class ManagerLife {
  readonly manager: Manager;
  readonly server: RpcListener;
  readonly #storage: Storage;

  private constructor(manager: Manager, server: RpcListener, storage: Storage) {
    this.manager = manager;
    this.server = server;
    this.#storage = storage;
  }

  /**
   * Listens, finds or makes this node's raft member, and is ready to run. A member that is new asks
   * the cluster to admit it first, which dials back: so the port is open before.
   */
  static async begin(
    deps: ManagerLifeDeps,
    state: NodeState,
    signal: AbortSignal,
  ): Promise<{ readonly life: ManagerLife; readonly raftId: bigint }> {
    const { clock, log, credentials } = deps;
    let manager: Manager | undefined;
    const server = await deps.carrier.listen(state.listenAddress, {
      credentials: credentials(),
      organization: state.clusterId,
      routes: healthRoutes(),
      isRemoved: (nodeId) => manager?.isRemoved(nodeId) === true,
      isDemoted: (nodeId, issuedAtMs) => manager?.isDemoted(nodeId, issuedAtMs) === true,
      log: log.child("rpc"),
      clock,
    });
    let storage: Storage | undefined;
    try {
      storage = await deps.directory.openRaft({ begun: state.raftId !== undefined, log });
      const store = new ReplicatedStore({ ...deps, log: log.child("store") });
      const epochs = {
        ...epochsOf(state),
        onFormerManagers: deps.saveFormerManagers,
        lostNodes: () => lostNodes(store, state.advertiseAddress),
      };
      const options = { ...deps, epochs, storage, stateMachine: store };
      const raft = await openRaftNode(deps, state, options, signal);
      const { nodeId, clusterId, listenAddress, advertiseAddress } = state;
      const own = { nodeId, clusterId, listenAddress, advertiseAddress };
      const onRevoked = (): void => server.recheckCalls();
      manager = new Manager({ ...deps, ...own, store, raft, onRevoked });
      server.addRoutes(manager.routes);
      return { life: new ManagerLife(manager, server, storage), raftId: raft.raftId };
    } catch (error) {
      await server.close();
      await storage?.close();
      throw error;
    }
  }

  async run(signal: AbortSignal): Promise<RunOutcome> {
    try {
      return await this.manager.run(signal);
    } finally {
      await this.server.close();
      await this.#storage.close();
    }
  }
}

function epochsOf(state: NodeState): Omit<EpochOptions, "lostNodes" | "onFormerManagers"> {
  const { seenEpoch = 0, formerManagers = [], clusterId, advertiseAddress } = state;
  return { seenEpoch, formerManagers, organization: clusterId, address: advertiseAddress };
}

async function openRaftNode(
  deps: ManagerLifeDeps,
  state: NodeState,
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
function checkOwner(state: NodeState, raftId: bigint): void {
  if (state.raftId === undefined || state.raftId === String(raftId)) return;
  const problem = `it belongs to member ${raftId}, but this is member ${state.raftId}`;
  throw corruptionError("the member's identity", problem);
}

/** Tries the managers in turn until one admits this node to the raft group. */
async function requestAdmission(
  deps: ManagerLifeDeps,
  { advertiseAddress: address, seenEpoch = 0 }: NodeState,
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
        // These rejections are final.
        const code = errorCodeOf(error);
        if (code === "failedPrecondition" || code === "permissionDenied") throw error;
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
