// A copy of a node's disk has its identity, but stale data and a stale Raft log. It gives the identity up
// permanently: otherwise it would become the node whenever the original restarts.

import { OperationalError } from "../../base/errors.ts";
import { hostOf } from "../../base/notation/host-port.ts";
import { makeGetNodeRequest, makeUpdateNodeRequest } from "../../model/generated/types.ts";
import { withCopyLabel } from "../../model/node/copies.ts";
import { grpcDialer } from "../../rpc/dialer.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Channel } from "../../system/rpc.ts";
import { ControlService, RaftTransportService } from "../../wire/generated/services.ts";
import { addressChange, hasLostAddress } from "../addresses/address-change.ts";
import { clearEngine } from "../engine/clear-engine.ts";
import { openEngine } from "../engine/engine-choice.ts";
import type { DaemonDeps } from "../membership/start-member.ts";
import type { NodeState } from "../state/state-file.ts";

const CALL_MS = 3_000;

export const COPIED =
  "This machine has a copy of another node's disk, and that node is running, so it runs no tasks. " +
  'To make it a node of its own, run "skein leave" and "skein join" here';

/** Returns `state` with `isCopy` if a manager that has lost its address finds itself running there. */
export async function withCopyCheck(state: NodeState, deps: DaemonDeps): Promise<NodeState> {
  const { raftId, advertiseAddress: address } = state;
  if (raftId === undefined || !hasLostAddress(state)) return state;
  const credentials = await deps.directory.loadCredentials();
  const channel = grpcDialer(() => credentials).certified(address);
  const within = <T>(call: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> =>
    withDeadline(deps.clock, CALL_MS, new AbortController().signal, call).catch(() => undefined);
  try {
    const request = { sender: { raftId: BigInt(raftId), address }, peers: [] };
    const found = await within((signal) =>
      channel.unary(RaftTransportService.ExchangeAddresses, request, { signal }),
    );
    if (found?.sender?.raftId !== request.sender.raftId) return state;
    await within((signal) => reportCopy(channel, state, signal));
    return { ...state, isCopy: true };
  } finally {
    channel.close();
  }
}

async function reportCopy(channel: Channel, state: NodeState, signal: AbortSignal): Promise<void> {
  const { nodeId } = state;
  const { node } = await channel.unary(ControlService.GetNode, makeGetNodeRequest({ nodeId }), {
    signal,
  });
  if (!node) return;
  const own = addressChange(state)?.advertiseAddress;
  const spec = withCopyLabel(node.spec, own === undefined ? "another address" : hostOf(own));
  const request = makeUpdateNodeRequest({ nodeId, nodeVersion: node.meta.version, spec });
  await channel.unary(ControlService.UpdateNode, request, { signal });
}

/** Records the copy, removes its tasks and networks, and marks its volumes as superseded. Can be repeated. */
export async function retireCopy(
  state: NodeState,
  deps: DaemonDeps,
  signal: AbortSignal,
): Promise<void> {
  await deps.directory.save({ ...state, isCopy: true });
  await clearEngine(state.nodeId, deps, signal);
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
