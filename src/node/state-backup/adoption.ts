import { hostOf, portOf, isUnspecified } from "../../base/notation/host-port.ts";
import { withoutPullOptions } from "../../manager/restore/adopt-tasks.ts";
import { isLive, isWanted } from "../../manager/orchestrator/task-order.ts";
import {
  makeInviteRequest,
  makeSurveyResponse,
  type Node,
  type SurveyResponse,
} from "../../model/generated/types.ts";
import { awaitsAdoption, isUp } from "../../model/node/condition.ts";
import { epochOf } from "../../raft/core/epoch.ts";
import { grpcTransport } from "../../rpc/rpc-transport.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Semaphore } from "../../system/async/semaphore.ts";
import type { Context } from "../../system/context.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { AdoptionService } from "../../wire/generated/services.ts";
import { hasChangedAddress } from "../addresses/address-change.ts";
import { sourceAddressFor } from "../addresses/resolve.ts";
import type { Member } from "../membership/member.ts";
import { CALL_MS, MAX_CALLS, callWorker, canCall } from "./call-worker.ts";
import { inviteCall } from "./invite-call.ts";

/** Two polls without a session open a worker's port, so an election does not. */
const POLL_MS = 2000;
/** The port must be free soon after a session opens, because a promotion may follow. */
const CLOSE_POLL_MS = 100;
const RETRY_MS = 30_000;

/**
 * Reconnects workers to managers at new addresses. A worker without a session listens on its cluster
 * port, and the leader calls the missing nodes if its address has changed, or if its cluster was
 * restored or forced.
 */
export async function runAdoption(
  context: Context,
  member: Member,
  signal: AbortSignal,
): Promise<void> {
  const { clock, log } = context;
  while (!signal.aborted) {
    const wasStranded = isStranded(member);
    await clock.sleep(POLL_MS, signal);
    if (signal.aborted) return;
    try {
      if (wasStranded && isStranded(member)) await awaitInvitation(context, member, signal);
      else await inviteMissing(context, member, signal);
    } catch (error) {
      log.warn("cannot listen for managers at new addresses", { error, retryInMs: RETRY_MS });
      await clock.sleep(RETRY_MS, signal);
    }
  }
}

/** With a manager certificate, the manager holds the port and accepts invitations itself. */
function isStranded(member: Member): boolean {
  return !member.hasManagerRole && !member.hasSession;
}

async function awaitInvitation(
  { clock, log }: Context,
  member: Member,
  signal: AbortSignal,
): Promise<void> {
  const { listenAddress, clusterId } = member.state;
  const managers = member.knownManagers.length > 0 ? member.knownManagers : member.state.managers;
  if (await isPortOfManager(listenAddress, managers)) return;
  const server = await grpcTransport.listen(listenAddress, {
    credentials: member.credentials,
    organization: clusterId,
    routes: adoptionRoutes(member, clock),
    isRemoved: () => false, // Only managers have the lists of removed and demoted nodes.
    isDemoted: () => false,
    log: log.child("rpc"),
    clock,
  });
  log.info("listening for managers at new addresses", { address: listenAddress });
  while (!signal.aborted && isStranded(member)) await clock.sleep(CLOSE_POLL_MS, signal);
  await server.close();
}

/** A worker on the same machine as a manager must leave the port free for that manager's restart. */
export async function isPortOfManager(
  listenAddress: string,
  managers: readonly string[],
): Promise<boolean> {
  if (!isUnspecified(hostOf(listenAddress))) return managers.includes(listenAddress);
  for (const manager of managers.filter((each) => portOf(each) === portOf(listenAddress))) {
    const source = await sourceAddressFor([manager]);
    if (source === hostOf(manager) || source === "127.0.0.1") return true;
  }
  return false;
}

function adoptionRoutes(member: Member, clock: Context["clock"]): readonly Route[] {
  return [
    serve(AdoptionService.Survey, async (_request, { signal }) => {
      const bridges = member.bridges && withDeadline(clock, CALL_MS / 2, signal, member.bridges);
      return surveyOf(member, (await bridges?.catch(() => undefined)) ?? []);
    }),
    inviteCall((address) => member.addManager?.(address)),
  ];
}

export function surveyOf(member: Member, bridges: SurveyResponse["bridges"]): SurveyResponse {
  return makeSurveyResponse({
    bridges,
    seenEpoch: member.state.seenEpoch ?? 0,
    tasks: member
      .assignedTasks()
      .filter((task) => task.serviceId !== "" && isWanted(task) && isLive(task))
      .map((task) => ({ ...task, spec: withoutPullOptions(task.spec) })),
  });
}

async function inviteMissing(
  { clock, log }: Context,
  member: Member,
  signal: AbortSignal,
): Promise<void> {
  const { manager, credentials, state } = member;
  const status = manager?.status();
  if (!manager || status?.leading !== true) return;
  if (epochOf(status.term) === 0 && !hasChangedAddress(state)) return;
  const { advertiseAddress } = state;
  const call = [AdoptionService.Invite, makeInviteRequest({ address: advertiseAddress })] as const;
  const permits = new Semaphore(MAX_CALLS);
  const invite = (node: Node): Promise<unknown> =>
    permits
      .run(signal, () => callWorker({ clock, credentials, advertiseAddress }, node, call, signal))
      .catch((error: unknown) => log.debug("node not invited", { nodeId: node.id, error }));
  const nodes = manager.store.view((tx) => tx.nodes.all());
  await Promise.all(nodes.filter((node) => isMissing(node) && canCall(node)).map(invite));
}

function isMissing(node: Node): boolean {
  return !isUp(node) || awaitsAdoption(node);
}
