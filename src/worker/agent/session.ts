import { deepEqual } from "../../base/object/deep-equal.ts";
import { OperationalError } from "../../base/errors.ts";
import {
  AssignmentsMessage_Type,
  makeAssignmentsRequest,
  makeHeartbeatRequest,
  makeSessionRequest,
  type SessionRequestExtension,
} from "../../model/generated/types.ts";
import type {
  AssignmentsMessage,
  NodeDescription,
  SessionMessage,
} from "../../model/generated/types.ts";
import { durationMs } from "../../model/time.ts";
import {
  STALL_TOLERANT,
  childController,
  startTimeout,
  timeoutError,
  unlessAborted,
  withDeadline,
} from "../../system/async/deadline.ts";
import type { Channel } from "../../system/rpc.ts";
import type { Wake } from "../../system/async/wake.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Context } from "../../system/context.ts";
import { DispatcherService } from "../../wire/generated/services.ts";
import type { AgentDeps, AgentOptions } from "./agent-deps.ts";
import { SessionRequestExtensionCodec } from "../../wire/generated/codecs.ts";

/** Parameters of one session with one manager. */
export interface SessionCall extends Pick<Context, "clock" | "log"> {
  readonly channel: Channel;
  readonly options: AgentOptions;
  /** Id of the previous session, which the leader resumes if it still exists. */
  readonly sessionId: string;
  /** Lets the leader tell this node from a copy of its disk. */
  readonly machine?: SessionRequestExtension;
  /** If undefined, the manager keeps its current description. */
  readonly description: NodeDescription | undefined;
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription | undefined>;
  /** Set when the description may have changed. */
  readonly described: Wake;
  readonly symptoms?: AgentDeps["symptoms"];
  readonly openTimeoutMs: number;
  readonly onMessage: (message: SessionMessage) => void;
  readonly onAssignments: (message: AssignmentsMessage) => void;
  /** Serves log subscriptions until the manager ends the stream. */
  readonly answerLogs: (signal: AbortSignal) => Promise<void>;
  /** Accepts passages until `signal` aborts. Returns immediately if remote access is disabled. */
  readonly answerPassages: (signal: AbortSignal) => Promise<void>;
  readonly reportUsage?: ((channel: Channel, signal: AbortSignal) => Promise<void>) | undefined;
  readonly followSites?: ((channel: Channel, signal: AbortSignal) => Promise<void>) | undefined;
  /**
   * Receives network changes until `signal` aborts. Returns immediately if overlays are
   * unsupported.
   */
  readonly followNetworks: (sessionId: string, signal: AbortSignal) => Promise<void>;
  /** Reports task statuses until `signal` aborts. */
  readonly report: (sessionId: string, signal: AbortSignal) => Promise<void>;
}

/** Thrown to reopen the session with a new node description. */
export class DescriptionChanged extends Error {
  override readonly name = "DescriptionChanged";
  readonly description: NodeDescription | undefined;

  constructor(description: NodeDescription | undefined) {
    super("The node's description changed");
    this.description = description;
  }
}

/**
 * Runs one session: sends heartbeats, receives assignments and reports statuses. Throws as soon as
 * any of them fails. Source: swarmkit agent/session.go.
 */
export async function runSession(call: SessionCall, signal: AbortSignal): Promise<void> {
  const { channel, clock, sessionId, description, openTimeoutMs } = call;
  const { controller, release } = childController(signal);
  const timeout = timeoutError(openTimeoutMs);
  const cancel = startTimeout(
    clock,
    openTimeoutMs,
    () => controller.abort(timeout),
    STALL_TOLERANT,
  );
  try {
    const unknownFields = call.machine && SessionRequestExtensionCodec.encode(call.machine);
    const request = makeSessionRequest({ description, sessionId, unknownFields });
    const options = { signal: controller.signal };
    const stream = channel.serverStream(DispatcherService.Session, request, options);
    const messages = stream[Symbol.asyncIterator]();
    const firstMessage = await readMessage(messages);
    cancel();
    call.onMessage(firstMessage);
    const registered = { ...call, description: description ?? firstMessage.node?.description };
    await runOpenSession(registered, firstMessage.sessionId, messages, controller);
  } catch (error) {
    throw controller.signal.reason === timeout ? timeout : error;
  } finally {
    cancel();
    controller.abort();
    release();
  }
}

async function runOpenSession(
  call: SessionCall,
  sessionId: string,
  messages: AsyncIterator<SessionMessage>,
  controller: AbortController,
): Promise<void> {
  /** When one loop ends, abort the controller: that is the only way to close the session stream. */
  const endingSession =
    (work: (signal: AbortSignal) => Promise<void>) =>
    async (inner: AbortSignal): Promise<void> => {
      try {
        await work(inner);
      } finally {
        controller.abort();
      }
    };
  await runConcurrently(controller.signal, [
    endingSession(async () => {
      for (;;) call.onMessage(await readMessage(messages));
    }),
    endingSession((inner) => sendHeartbeats(call, sessionId, inner)),
    endingSession((inner) => receiveAssignments(call, sessionId, inner)),
    endingSession(async (inner) => {
      await call.answerLogs(inner);
      if (!inner.aborted) throw streamEndedError("stream of log subscriptions");
    }),
    (inner) => call.followNetworks(sessionId, inner),
    (inner) => call.answerPassages(inner),
    async (inner) => call.reportUsage?.(call.channel, inner),
    async (inner) => call.followSites?.(call.channel, inner),
    endingSession((inner) => watchDescription(call, inner)),
    endingSession((inner) => call.report(sessionId, inner)),
  ]);
}

async function readMessage(messages: AsyncIterator<SessionMessage>): Promise<SessionMessage> {
  const next = await messages.next();
  if (next.done !== true) return next.value;
  throw streamEndedError("session");
}

function streamEndedError(streamName: string): OperationalError {
  return new OperationalError("unavailable", `The manager ended the ${streamName}`);
}

async function sendHeartbeats(
  { channel, clock, options, openTimeoutMs, symptoms }: SessionCall,
  sessionId: string,
  signal: AbortSignal,
): Promise<void> {
  let timeoutMs = openTimeoutMs;
  while (!signal.aborted) {
    const request = makeHeartbeatRequest({ sessionId, unknownFields: symptoms?.extension });
    const { period } = await withDeadline(
      clock,
      timeoutMs,
      signal,
      (deadline) => channel.unary(DispatcherService.Heartbeat, request, { signal: deadline }),
      STALL_TOLERANT,
    );
    const periodMs = durationMs(period, options.openTimeoutMs);
    const { beatTimeoutPeriods, rpcTimeoutMs } = options;
    timeoutMs = Math.min(
      Math.max(periodMs * beatTimeoutPeriods, MIN_HEARTBEAT_TIMEOUT_MS),
      rpcTimeoutMs,
    );
    await clock.sleep(periodMs, signal);
  }
}

/** Keeps a short heartbeat period from causing spurious timeouts. */
const MIN_HEARTBEAT_TIMEOUT_MS = 1_000;
/** Avoids a tight loop if assignments keep arriving out of sequence. */
const RESYNC_MS = 200;

/**
 * A gap in the sequence means that a message was lost. The stream is then reopened to get the
 * complete list.
 */
async function receiveAssignments(
  { channel, clock, log, onAssignments }: SessionCall,
  sessionId: string,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const request = makeAssignmentsRequest({ sessionId });
    const stream = channel.serverStream(DispatcherService.Assignments, request, { signal });
    let applied: string | undefined;
    let isInSequence = true;
    for await (const message of stream) {
      const complete = message.type === AssignmentsMessage_Type.COMPLETE;
      isInSequence = complete || message.appliesTo === applied;
      if (!isInSequence) break;
      applied = message.resultsIn;
      onAssignments(message);
    }
    if (isInSequence) throw streamEndedError("assignments");
    log.warn("assignments out of sequence, requesting the complete list", { sessionId });
    await clock.sleep(RESYNC_MS, signal);
  }
}

async function watchDescription(
  { clock, log, options, description, describe, described }: SessionCall,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    await described.wait(signal, { clock, ms: options.describeEveryMs });
    if (signal.aborted) return;
    try {
      const now = await unlessAborted(describe(signal), signal);
      if (now && !deepEqual(now, description)) throw new DescriptionChanged(now);
    } catch (error) {
      if (error instanceof DescriptionChanged) throw error;
      if (!signal.aborted) log.warn("cannot read the node description from the engine", { error });
    }
  }
}
