import { X509Certificate } from "node:crypto";
import { readCheckOutput } from "../../api/board/task-engine.ts";
import { memoize } from "../../base/object/memoize.ts";
import { logLines } from "../../api/board/log-lines.ts";
import { tagFindings } from "../../manager/replicated-store/records/tag-checks.ts";
import { PREVIEWS } from "../../manager/access/token-records.ts";
import { NetworkPool } from "../../manager/allocator/network-pool.ts";
import type { Capacity, Facts, Validity } from "../../manager/board/situation.ts";
import { watchAddresses } from "../../manager/leader/watch-addresses.ts";
import { IMAGES } from "../../manager/images/image-records.ts";
import { SITE_FACTS } from "../../manager/replicated-store/records/site-checks.ts";
import { volumeView } from "../../manager/volumes/volume-records.ts";
import type { BoardManager } from "../../model/board/messages.ts";
import {
  RaftMemberStatus_Reachability,
  makeGetNodeRequest,
  type Network,
  type ProxyStatus,
  type Service,
} from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { isReplicating } from "../../raft/status.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { ControlService, OverlaysService } from "../../wire/generated/services.ts";
import { readProxyStatus } from "../proxy/lazy-proxy.ts";
import { answers } from "../manager/silent-managers.ts";
import { planAction } from "./actions.ts";
import type { BoardDeps } from "./board-deps.ts";
import {
  SCALING_RECORDS,
  rebalanceStateOf,
} from "../../manager/replicated-store/records/balancing-records.ts";
import { incidentsOf } from "../../manager/replicated-store/records/incident-records.ts";
import { JOB_HISTORIES } from "../../manager/replicated-store/records/job-histories.ts";
import { backupRecords } from "../../manager/volumes/backup-records.ts";
import { writerPause } from "../../manager/volumes/writer-records.ts";

const OUTPUT_LINES = 3;
const OUTPUT_REFRESH_MS = 10_000;
const PLAN_REFRESH_MS = 60_000;
/** Each lookup asks all nodes, and a webhook reads the board without pause. */
const PROXY_REFRESH_MS = 10_000;
const LOOKUP_TIMEOUT_MS = 5000;
/** The board must also open without a leader. */
const BRIEF_LOOKUP_TIMEOUT_MS = 1500;

const parseValidity = memoize((pem: Uint8Array): Validity | undefined => {
  try {
    const { validFrom, validTo } = new X509Certificate(pem);
    return { fromMs: Date.parse(validFrom), toMs: Date.parse(validTo) };
  } catch {
    return undefined; // Not issued yet.
  }
});

/** Returns undefined if the certificate is missing or cannot be parsed. */
export function validityOf(pem: Uint8Array | undefined): Validity | undefined {
  return pem && parseValidity(pem);
}

export interface LiveFacts extends Facts {
  /** Waits briefly for facts that are wrong, not just missing, before their first lookup. */
  load(): Promise<void>;
}

/** Gathers facts on a running manager until `signal` aborts. */
export function liveFacts(deps: BoardDeps, signal: AbortSignal): LiveFacts {
  const { manager } = deps;
  const { allocator, stop } = watchAddresses(manager.store);
  signal.addEventListener("abort", stop);
  const sizeOf = memoize((network: Network) => new NetworkPool(network).freeCount);
  const fits = backgroundCache<boolean>(deps, PLAN_REFRESH_MS, signal);
  const unreachable = backgroundCache<readonly string[]>(deps, 0, signal);
  const proxy = backgroundCache<ProxyStatus>(deps, PROXY_REFRESH_MS, signal);
  const ask = (deadline: AbortSignal): Promise<readonly string[]> =>
    askForUnreachable(deps, deadline);
  let firstUnreachable: readonly string[] | undefined;
  let firstProxy: ProxyStatus | undefined;
  return {
    load: async () => {
      [firstUnreachable, firstProxy] = await Promise.all([
        manager.status().leading ? undefined : lookUpBriefly(deps, signal, ask),
        observeProxy(deps, signal).catch(() => undefined),
      ]);
    },
    managers: () => managersOf(deps, () => unreachable("", ask) ?? firstUnreachable),
    disks: (nodeId) => manager.usage.disks(nodeId),
    ownSymptoms: (nodeId) => deps.ownSymptoms?.(nodeId) ?? [],
    validity: validityOf,
    proxy: () => proxy("", (deadline) => observeProxy(deps, deadline)) ?? firstProxy,
    volumes: volumeView,
    backups: backupRecords,
    incidents: incidentsOf,
    tags: tagFindings,
    isPreview: (tx, stack) => PREVIEWS.get(tx, stack) !== undefined,
    writerPause,
    jobHistory: (tx, serviceId) => JOB_HISTORIES.get(tx, serviceId),
    image: (tx, key) => IMAGES.get(tx, key),
    scaling: (tx, serviceId) => SCALING_RECORDS.get(tx, serviceId),
    rebalancing: rebalanceStateOf,
    addresses: (network): Capacity => ({
      free: allocator.freeCount(network.id),
      total: sizeOf(network),
    }),
    ...SITE_FACTS,
    ...outputFacts(deps, signal),
    previousSpecFits: ({ id, specVersion }: Service) =>
      fits(`${id}/${specVersion?.index ?? 0}`, async (deadline) => {
        const { moves } = await planAction(deps, { kind: "rollback", id }, deadline);
        return moves.length > 0 && moves.every(({ reason }) => reason === undefined);
      }),
  };
}

/** Cached per service, so that a fast restart loop neither flickers nor floods its nodes. */
function outputFacts(
  deps: BoardDeps,
  signal: AbortSignal,
): Pick<Facts, "lastOutput" | "checkOutput"> {
  const { manager, clock } = deps;
  const outputs = backgroundCache<readonly string[]>(deps, OUTPUT_REFRESH_MS, signal);
  const serviceOf = (taskId: string): string =>
    manager.store.view((tx) => tx.tasks.get(taskId)?.serviceId ?? "");
  return {
    checkOutput: (taskId) =>
      outputs(`${serviceOf(taskId)}/check`, (deadline) =>
        readCheckOutput(manager.control(), clock, taskId, deadline),
      ),
    lastOutput: (taskId) =>
      outputs(serviceOf(taskId), async (deadline) => {
        const lines: string[] = [];
        const query = { selector: { taskIds: [taskId] }, tail: OUTPUT_LINES, follow: false };
        for await (const { text } of logLines({ node: manager, clock }, query, deadline)) {
          if (lines.push(text) === OUTPUT_LINES) break;
        }
        return lines;
      }),
  };
}

/** Includes the hosts' taken ports if the nodes answer in time. A site's verdict covers its own port. */
function observeProxy(deps: BoardDeps, signal: AbortSignal): Promise<ProxyStatus> {
  const { manager, clock } = deps;
  return readProxyStatus({ store: manager.store, clock }, (request) =>
    lookUpBriefly(deps, signal, (deadline) =>
      manager
        .control()
        .unary(OverlaysService.FindListeners, { ...request, taskIds: [] }, { signal: deadline }),
    ),
  );
}

async function lookUpBriefly<T>(
  { clock, log }: BoardDeps,
  signal: AbortSignal,
  load: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  try {
    return await withDeadline(clock, BRIEF_LOOKUP_TIMEOUT_MS, signal, load);
  } catch (error) {
    log.debug("a lookup for the board failed", { error });
    return undefined;
  }
}

/** On a follower, waits briefly for the leader's view of them. */
export async function readManagers(
  deps: BoardDeps,
  signal: AbortSignal,
): Promise<readonly BoardManager[]> {
  const unreachableIds = deps.manager.status().leading
    ? undefined
    : await lookUpBriefly(deps, signal, (deadline) => askForUnreachable(deps, deadline));
  return managersOf(deps, () => unreachableIds);
}

function managersOf(
  { manager, clock }: BoardDeps,
  unreachableIds: () => readonly string[] | undefined,
): readonly BoardManager[] {
  const { members, leading, raftId } = manager.status();
  const hasLeader = members.some(({ leader }) => leader);
  const isPresent = (id: string): boolean => manager.store.view((tx) => !isDown(tx.nodes.get(id)));
  return members
    .filter(({ learner }) => !learner)
    .map((member) => {
      const { nodeId, address, leader } = member;
      if (!hasLeader)
        return {
          nodeId,
          address,
          isLeader: false,
          isReachable: answers(member, raftId, clock.monotonicMs()),
        };
      // Followers do not contact each other, so they rely on the node's state and on the leader.
      const isReachable = leading
        ? isReplicating(member)
        : leader || (isPresent(nodeId) && unreachableIds()?.includes(nodeId) !== true);
      return { nodeId, address, isLeader: leader, isReachable };
    });
}

/** Returns the node ids of the managers that the leader lists as unreachable. */
async function askForUnreachable(
  { manager }: BoardDeps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const ids: string[] = [];
  for (const { nodeId } of manager.status().members) {
    const request = makeGetNodeRequest({ nodeId });
    const { node } = await manager.control().unary(ControlService.GetNode, request, { signal });
    if (node?.managerStatus?.reachability === RaftMemberStatus_Reachability.UNREACHABLE)
      ids.push(nodeId);
  }
  return ids;
}

/** Returns the cached value immediately, and refreshes one key at a time in the background. */
function backgroundCache<T>(
  { clock, log }: BoardDeps,
  refreshMs: number,
  signal: AbortSignal,
): (key: string, load: (signal: AbortSignal) => Promise<T>) => T | undefined {
  const entries = new Map<string, { readonly atMs: number; value: T | undefined }>();
  let isLoading = false;
  return (key, load) => {
    const nowMs = clock.monotonicMs();
    const cached = entries.get(key);
    // The interval grows with the number of keys, so that each gets its turn.
    const maxAgeMs = refreshMs + entries.size * 2000;
    if (isLoading || (cached && nowMs - cached.atMs < maxAgeMs)) return cached?.value;
    for (const [other, { atMs }] of entries) if (nowMs - atMs > 3 * maxAgeMs) entries.delete(other);
    const entry = { atMs: nowMs, value: entries.get(key)?.value };
    entries.set(key, entry);
    isLoading = true;
    void withDeadline(clock, LOOKUP_TIMEOUT_MS, signal, load)
      .then((value) => (entry.value = value))
      .catch((error: unknown) => log.debug("a lookup for the board failed", { error }))
      .finally(() => (isLoading = false));
    return entry.value;
  };
}
