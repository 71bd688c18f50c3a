// A copy of a node's disk has its identity, but stale data and a stale Raft log. It gives the identity up
// permanently: otherwise it would become the node whenever the original restarts.

import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { makeReportCopyRequest, makeSurveyRequest } from "../../model/generated/types.ts";
import { dialNode, grpcDialer } from "../../rpc/dialer.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Channel } from "../../system/rpc.ts";
import { AdoptionService, AgentsService } from "../../wire/generated/services.ts";
import { hasLostAddress } from "../addresses/address-change.ts";
import { clearEngine } from "../engine/clear-engine.ts";
import { openEngine } from "../engine/engine-choice.ts";
import type { DaemonDeps } from "../membership/start-member.ts";
import type { NodeState } from "../state/state-file.ts";

const CALL_MS = 3_000;

export const COPIED =
  "This machine has a copy of another node's disk, and that node is running, so it runs no tasks. " +
  'To make it a node of its own, run "skein leave" and "skein join" here';

/**
 * Returns `state` with `isCopy` if a node that has lost its address finds itself running there. A worker
 * listens only while it has no session. Otherwise the leader tells the two machines apart.
 */
export async function withCopyCheck(state: NodeState, deps: DaemonDeps): Promise<NodeState> {
  if (!hasLostAddress(state)) return state;
  // A cancelled check would let a copy start.
  const { signal } = new AbortController();
  const credentials = await deps.directory.loadCredentials();
  const channel = dialNode(state.advertiseAddress, state.nodeId, credentials);
  // The handshake has checked the node's ID, so a refusal is proof too.
  const isRunning = await callOnce(channel, deps, signal, (inner) =>
    channel.unary(AdoptionService.Survey, makeSurveyRequest(), { signal: inner }),
  ).then(
    () => true,
    (error: unknown) => ["permissionDenied", "unimplemented"].includes(errorCodeOf(error) ?? ""),
  );
  if (!isRunning) return state;
  return { ...state, isCopy: true, mustReportCopy: !(await reportCopy(state, deps, signal)) };
}

/** Returns true if a leader has recorded the copy. */
async function reportCopy(
  state: NodeState,
  deps: DaemonDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const credentials = await deps.directory.loadCredentials();
  const dialer = grpcDialer(() => credentials);
  const calls = [...new Set([state.advertiseAddress, ...state.managers])].map((address) => {
    const channel = dialer.certified(address);
    return callOnce(channel, deps, signal, (inner) =>
      channel.unary(AgentsService.ReportCopy, makeReportCopyRequest(), { signal: inner }),
    );
  });
  return (await Promise.allSettled(calls)).some(({ status }) => status === "fulfilled");
}

/** Closes the channel afterwards. */
function callOnce<T>(
  channel: Channel,
  { clock }: DaemonDeps,
  signal: AbortSignal,
  call: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return withDeadline(clock, CALL_MS, signal, call).finally(() => channel.close());
}

/** Records the copy, removes its tasks and networks, and marks its volumes as superseded. Can be repeated. */
export async function retireCopy(
  state: NodeState,
  deps: DaemonDeps,
  signal: AbortSignal,
): Promise<void> {
  await deps.directory.save({ ...state, isCopy: true });
  await clearEngine(state.nodeId, deps, signal);
  await supersedeVolumes(state, deps, signal);
  if (state.mustReportCopy !== true) return;
  if (!(await reportCopy(state, deps, signal)))
    throw new OperationalError("unavailable", "No leader has recorded this copy yet");
  await deps.directory.save({ ...state, isCopy: true, mustReportCopy: false });
}

async function supersedeVolumes(
  state: NodeState,
  deps: DaemonDeps,
  signal: AbortSignal,
): Promise<void> {
  const engine = openEngine(deps.engineKind, state.nodeId, deps.options, deps);
  try {
    // They have the identities of the original's, and would pass for them after a new join.
    for await (const volumes of engine.volumes?.watch(signal) ?? []) {
      for (const { name } of volumes) await engine.volumes?.mark(name, true, signal);
      return;
    }
    if (engine.volumes)
      throw new OperationalError("unavailable", "The engine has not listed its volumes");
  } finally {
    await engine.close();
  }
}
