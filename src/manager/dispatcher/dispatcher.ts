import { hostOf } from "../../base/notation/host-port.ts";
import {
  makeAnnounceStopResponse,
  makeHeartbeatResponse,
  makeReportCopyResponse,
  makeSyncPullsResponse,
  makeUpdateTaskStatusResponse,
  makeUpdateVolumeStatusResponse,
} from "../../model/generated/types.ts";
import { TermState } from "../../system/async/term-state.ts";
import { callerIdOf, serve, type CallContext, type Route } from "../../system/rpc.ts";
import { AgentsService, DispatcherService } from "../../wire/generated/services.ts";
import { syncPulls } from "../assignment/pulls.ts";
import type { DispatcherDeps } from "./dispatcher-deps.ts";
import { recordCopy } from "./rivals.ts";
import { LeadingDispatcher } from "./leading-dispatcher.ts";
import { DISPATCHER_DEFAULTS, type DispatcherOptions } from "./core/options.ts";
import { assignmentMessages, sessionMessages, taskLists } from "./streams.ts";
import { SessionRequestExtensionCodec } from "../../wire/generated/codecs.ts";

/** Serves agent sessions, heartbeats and assignments on the leader. */
export interface Dispatcher {
  /** Calls fail with `unavailable` unless `run` is active. */
  readonly routes: readonly Route[];
  sessionCount(): number;
  /** True while this leader waits for the node's first session. */
  isMissing(nodeId: string): boolean;
  /** Runs until `signal` aborts. Must not be called concurrently. */
  run(signal: AbortSignal): Promise<void>;
}

/** Source of the protocol: swarmkit manager/dispatcher. */
export function createDispatcher(
  deps: DispatcherDeps,
  overrides: Partial<DispatcherOptions> = {},
): Dispatcher {
  const options = { ...DISPATCHER_DEFAULTS, ...overrides };
  const term = new TermState<LeadingDispatcher>();
  return {
    routes: sessionRoutes(deps, options, () => term.current()),
    sessionCount: () => term.state?.sessionCount ?? 0,
    isMissing: (nodeId) => term.state?.isMissing(nodeId) ?? false,
    run: (signal) => term.run(new LeadingDispatcher(deps, options), signal),
  };
}

function sessionRoutes(
  deps: DispatcherDeps,
  options: DispatcherOptions,
  leading: () => LeadingDispatcher,
): readonly Route[] {
  return [
    serve(DispatcherService.Session, async function* (request, context) {
      const dispatcher = leading();
      const registration = {
        nodeId: callerIdOf(context),
        description: request.description,
        address: addressOf(context, deps),
        forwardedBy: context.forwardedBy,
      };
      const { instance, address: advertised } = SessionRequestExtensionCodec.decode(
        request.unknownFields ?? new Uint8Array(),
      );
      const machine = { source: registration.address, instance, advertised };
      const session = await dispatcher.open(registration, request.sessionId, machine);
      yield* sessionMessages(dispatcher, deps, session, context.signal);
    }),
    serve(DispatcherService.Heartbeat, async ({ sessionId, unknownFields }, context) => {
      const dispatcher = leading();
      const session = dispatcher.sessionOf(callerIdOf(context), sessionId);
      dispatcher.findings.onHeartbeat(session.nodeId, unknownFields);
      return makeHeartbeatResponse({ period: dispatcher.heartbeat(session, context.forwardedBy) });
    }),
    ...agentRoutes(deps, leading),
    serve(DispatcherService.UpdateTaskStatus, async ({ sessionId, updates }, context) => {
      const dispatcher = leading();
      const session = dispatcher.sessionOf(callerIdOf(context), sessionId);
      for (const { taskId, status } of updates) {
        if (status !== undefined) dispatcher.report(session, taskId, status);
      }
      return makeUpdateTaskStatusResponse();
    }),
    serve(DispatcherService.UpdateVolumeStatus, async ({ sessionId }, context) => {
      leading().sessionOf(callerIdOf(context), sessionId);
      return makeUpdateVolumeStatusResponse();
    }),
    serve(DispatcherService.Tasks, async function* ({ sessionId }, context) {
      const session = leading().sessionOf(callerIdOf(context), sessionId);
      yield* taskLists(deps, options, session, context.signal);
    }),
    serve(DispatcherService.Assignments, ({ sessionId }, context) => {
      const session = leading().sessionOf(callerIdOf(context), sessionId);
      return assignmentMessages(deps, options, session, context.signal, leading().sendLimit);
    }),
  ];
}

/**
 * The caller's host. A manager's in-process agent has no remote address, so the manager's address
 * is used.
 */
function addressOf({ caller, remoteAddress }: CallContext, { managers }: DispatcherDeps): string {
  const host = hostOf(remoteAddress);
  if (host !== "") return host;
  const own = managers().find(({ peer }) => peer?.nodeId === caller?.nodeId);
  return hostOf(own?.peer?.addr ?? "");
}

/** Skein's additions to the protocol, which need no session. */
function agentRoutes(deps: DispatcherDeps, leading: () => LeadingDispatcher): readonly Route[] {
  return [
    serve(AgentsService.AnnounceStop, async ({ isLasting }, context) => {
      leading().onStopping(callerIdOf(context), isLasting);
      await deps.onStopping?.(callerIdOf(context));
      return makeAnnounceStopResponse();
    }),
    serve(AgentsService.ReportCopy, async (_request, context) => {
      await recordCopy(deps, callerIdOf(context), addressOf(context, deps));
      return makeReportCopyResponse();
    }),
    serve(AgentsService.SyncPulls, async ({ results }, context) => {
      const pulls = await deps.store.update((tx) => syncPulls(tx, callerIdOf(context), results));
      return makeSyncPullsResponse({ pulls });
    }),
  ];
}
