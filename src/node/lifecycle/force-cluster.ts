import type { InitRequest } from "../../api/node-control.ts";
import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { NodeRole, makeListClustersRequest } from "../../model/generated/types.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { forcedAddresses } from "../addresses/resolve.ts";
import { resolveDataPath } from "../addresses/data-path.ts";
import {
  checkManagersDown,
  checkQuorumLost,
  forcedClusterState,
} from "../manager/force-new-cluster.ts";
import type { Manager } from "../manager/manager.ts";
import { leadsNewCluster } from "../membership/create-cluster.ts";
import { WORKER } from "../membership/docker-errors.ts";
import type { MemberOptions } from "../membership/member-deps.ts";
import { loadMember, type DaemonDeps } from "../membership/start-member.ts";
import type { NodeState } from "../state/state-file.ts";
import { applyChanges, checkChanges } from "./forced-changes.ts";
import type { Supervisor } from "./supervisor.ts";
import { grpcDialer } from "../../rpc/dialer.ts";
import { ControlService } from "../../wire/generated/services.ts";

/** Several election timeouts, so that a majority that only lost its leader can elect another. */
const QUORUM_MS = 3_000;
/** Allows for a long election timeout. */
const MAX_QUORUM_MS = 15_000;

/** Accepts an expired certificate, because the forced cluster issues a new one. */
export async function currentMembership(
  supervisor: Supervisor,
  deps: DaemonDeps,
): Promise<MemberOptions | undefined> {
  supervisor.checkUnlocked();
  if (supervisor.running) return supervisor.running.member;
  if (supervisor.phase.kind !== "failed" || !supervisor.phase.state) return undefined;
  if (supervisor.phase.state.phase === "leaving") return undefined;
  return loadMember(deps, supervisor.phase.state, { allowExpired: true });
}

/** Makes this node the only manager of its swarm, then applies the request's settings. */
export async function forceNewCluster(
  supervisor: Supervisor,
  deps: DaemonDeps,
  current: MemberOptions,
  request: InitRequest,
  signal: AbortSignal,
): Promise<void> {
  const { changes } = request;
  const manager = supervisor.running?.member.manager;
  if (changes) checkChanges(changes, manager);
  if (manager) await confirmQuorumLost(manager, deps, signal);
  await checkOthersLeaderless(current, manager, deps, signal);
  await restartAlone(supervisor, deps, current, request, signal);
  if (changes) await applyChanges(changes, supervisor.running?.member, signal);
}

/** A manager still reports a leader for a short time after the quorum is lost. */
async function confirmQuorumLost(
  manager: Manager,
  { clock }: DaemonDeps,
  signal: AbortSignal,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + MAX_QUORUM_MS;
  let isConfirmed = false;
  while (
    !isConfirmed &&
    manager.status().leaderId !== undefined &&
    clock.monotonicMs() < deadlineMs
  ) {
    try {
      await withDeadline(clock, QUORUM_MS, signal, (deadline) => manager.confirmQuorum(deadline));
      isConfirmed = true;
    } catch (error) {
      if (errorCodeOf(error) === "unavailable") break; // The manager has stopped.
      signal.throwIfAborted();
    }
  }
  checkQuorumLost(manager.status());
}

/** A copied state directory has no leader, because the managers call the original. It would replace them. */
async function checkOthersLeaderless(
  { state, credentials }: MemberOptions,
  manager: Manager | undefined,
  { clock }: DaemonDeps,
  signal: AbortSignal,
): Promise<void> {
  // `checkManagersDown` covers a worker.
  if (!manager && state.raftId === undefined) return;
  const members = manager?.status().members.map(({ address }) => address) ?? [];
  const addresses = new Set([...members, ...state.managers, state.advertiseAddress]);
  if (manager) addresses.delete(state.advertiseAddress);
  const findLeader = async (address: string): Promise<readonly string[]> => {
    const channel = grpcDialer(() => credentials).certified(address);
    const request = makeListClustersRequest();
    try {
      await withDeadline(clock, QUORUM_MS, signal, (inner) =>
        channel.unary(ControlService.ListClusters, request, { signal: inner }),
      );
      return [address];
    } catch {
      return [];
    } finally {
      channel.close();
    }
  };
  // A manager that leads alone is the whole cluster.
  if (manager?.status().leading === true && members.length === 1) return;
  const [running] = (await Promise.all([...addresses].map(findLeader))).flat();
  signal.throwIfAborted();
  if (running === undefined) return;
  throw new OperationalError(
    "failedPrecondition",
    `The swarm still has a quorum, with a manager at ${running}. --force-new-cluster would replace it with the state on this machine. ` +
      "To do that anyway, shut its managers down permanently first",
  );
}

/** Restarts this node as the only manager. Resumes the previous membership if that fails. */
async function restartAlone(
  supervisor: Supervisor,
  deps: DaemonDeps,
  { state, facts, credentials }: MemberOptions,
  request: InitRequest,
  signal: AbortSignal,
): Promise<void> {
  const { directory, log } = deps;
  const member = supervisor.running?.member;
  const next = nextState(state, member?.knownManagers ?? [], request);
  const isReplaced = state.raftId === undefined && state.replacedLog !== undefined;
  if (facts.role !== NodeRole.MANAGER || isReplaced)
    return restoreReplaced(supervisor, deps, next, signal);
  log.warn("forcing a new cluster with this node as the only manager", { nodeId: state.nodeId });
  await supervisor.stopMember();
  try {
    await directory.save(next);
    supervisor.start({ state: next, credentials, facts, forceNewCluster: true });
    await supervisor.until(leadsNewCluster, signal);
  } catch (error) {
    await supervisor.stopMember();
    // Resume even if the disk is full, so that the node stays in its swarm.
    await directory.save(state).finally(() => supervisor.resume());
    throw error;
  }
}

/** Keeps the addresses that `request` omits. A default data path follows the advertised address. */
function nextState(
  state: NodeState,
  knownManagers: readonly string[],
  { listenAddress, advertiseAddress, dataPathAddress }: InitRequest,
): NodeState {
  const addresses = forcedAddresses(listenAddress, advertiseAddress, state);
  const { isCopy: _isCopy, ...next } = forcedClusterState(state, knownManagers, addresses);
  if (dataPathAddress === undefined && state.dataPath?.isExplicit !== false) return next;
  return { ...next, dataPath: resolveDataPath(dataPathAddress, next.advertiseAddress) };
}

/** Forces a new cluster from the log that this node archived when its cluster was replaced. */
async function restoreReplaced(
  supervisor: Supervisor,
  deps: DaemonDeps,
  next: NodeState,
  signal: AbortSignal,
): Promise<void> {
  const { directory, log } = deps;
  if (next.replacedLog === undefined) throw new OperationalError("unavailable", WORKER);
  if (supervisor.running) checkManagersDown(supervisor.running.member);
  log.warn("forcing a new cluster from an archived log", { path: next.replacedLog });
  await supervisor.stopMember();
  await directory.restoreReplaced(next).finally(() => supervisor.resume());
  supervisor.checkUnlocked();
  await supervisor.until(leadsNewCluster, signal);
}
