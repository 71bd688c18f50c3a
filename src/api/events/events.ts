import type { IncomingMessage } from "node:http";
import { setImmediate } from "node:timers/promises";
import { timestampMs } from "../../model/time.ts";
import { errorMessageIn, readText, send } from "../../rpc/engine-api/http-client.ts";
import type { Clock } from "../../system/clock.ts";
import { childController } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import { ApiError, badRequest } from "../api-error.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import { pathForEngine } from "../engine/pass-through.ts";
import { parseFilters, valuesOf, type Filters } from "../http/filters.ts";
import type { ApiRequest, ApiRoute } from "../http/request.ts";
import { matchesFilters } from "./event-filter.ts";
import { eventResponse } from "./event-format.ts";
import { EventQueue } from "./event-queue.ts";
import type { EventRing } from "./event-ring.ts";
import { eventLine, type SwarmEvent } from "./swarm-event.ts";
import { stringParameter, sends } from "../description/operation.ts";
import type { HistoryHolder } from "../history/cluster-history.ts";
import type { NodeControl } from "../node-control.ts";

/** Queue length at which reading from the engine pauses. */
const MAX_QUEUED = 1024;
const EVENTS_PER_TURN = 256;
const NEWLINE = 0x0a;

interface Deps {
  readonly ring: EventRing;
  readonly engine: LocalEngine | undefined;
  readonly clock: Clock;
}

/** Merges engine and cluster events into one stream. Source: moby daemon/events. */
export function eventRoutes(
  deps: Deps,
  node: Partial<Pick<NodeControl, "history" | "ready">> = {},
): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/events",
      access: "read event",
      summary: "Stream engine and cluster events.",
      query: {
        since: stringParameter("Replay events from this Unix time."),
        until: stringParameter("End at this Unix time."),
        filters: stringParameter(
          "JSON object that maps each filter to an array or object of values.",
        ),
      },
      answers: sends("One JSON object per line."),
      handle: async (request) => {
        const query = readEventQuery(request, deps.clock);
        // A manager that is still starting would omit its kept events.
        if (query.sinceMs !== undefined) await node.ready?.(request.signal);
        // The engine would ignore this filter and send all its events.
        const tasksOnly = valuesOf(query.filters, "task").length > 0;
        const engine = tasksOnly ? undefined : await openEngine(deps.engine, request);
        const chunks = mergeEvents(
          { ...deps, history: node.history },
          query,
          engine,
          request.signal,
        );
        return eventResponse(request, chunks);
      },
    },
  ];
}

interface EventQuery {
  readonly filters: Filters;
  /** Milliseconds since the epoch. */
  readonly sinceMs: number | undefined;
  readonly untilMs: number | undefined;
}

function readEventQuery({ query }: ApiRequest, clock: Clock): EventQuery {
  const readTime = (name: string): number | undefined => {
    const text = query.get(name) ?? "";
    if (text === "") return undefined;
    if (/^\d+(\.\d{1,9})?$/.test(text)) return Number(text) * 1000;
    // Docker also returns 500 for this client error.
    throw new ApiError(500, `could not parse ${name}: "${text}" is not a Unix time in seconds`);
  };
  const [sinceMs, untilMs] = [readTime("since"), readTime("until")];
  if (sinceMs !== undefined && untilMs !== undefined && untilMs < sinceMs) {
    return badRequest(
      `\`since\` time (${query.get("since")}) cannot be after \`until\` time (${query.get("until")})`,
    );
  }
  // A `since` in the future is clamped to now.
  const nowMs = clock.wallMs();
  return {
    filters: parseFilters(query.get("filters") ?? ""),
    sinceMs: sinceMs && Math.min(sinceMs, nowMs),
    untilMs,
  };
}

/** Opens the engine's event stream. Returns undefined if the engine is unreachable. */
async function openEngine(
  engine: LocalEngine | undefined,
  { url, signal }: ApiRequest,
): Promise<IncomingMessage | undefined> {
  if (!engine) return undefined;
  const path = await pathForEngine(engine, url);
  const response = await send(engine, { path, signal }).catch(() => undefined);
  if (response === undefined || response.statusCode === 200) return response;
  throw new ApiError(response.statusCode ?? 500, errorMessageIn(await readText(response)));
}

async function* mergeEvents(
  { ring, clock, history }: Deps & HistoryHolder,
  { filters, sinceMs, untilMs }: EventQuery,
  engine: IncomingMessage | undefined,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const queue = new EventQueue();
  const wake = new Wake();
  const { controller, release } = childController(signal);
  const isInRange = ({ time }: SwarmEvent): boolean => {
    const atMs = timestampMs(time);
    return (sinceMs === undefined || atMs >= sinceMs) && (untilMs === undefined || atMs <= untilMs);
  };
  const enqueue = (event: SwarmEvent): void => {
    if (controller.signal.aborted) return;
    if (!isInRange(event) || !matchesFilters(event, filters)) return;
    queue.push(event);
    // Disconnect a slow client instead of silently dropping events.
    if (queue.isFull) controller.abort();
    wake.set();
  };
  const recent = sinceMs !== undefined || untilMs !== undefined ? ring.last : undefined;
  const past =
    recent && (history?.events.read(sinceMs ?? 0, untilMs ?? Infinity, recent) ?? [recent]);
  const unlisten = ring.listen(enqueue);
  const lines = engine && readLines(engine, queue, wake, () => controller.abort());
  const cancel =
    untilMs === undefined
      ? undefined
      : clock.after(Math.max(0, untilMs - clock.wallMs()), () => {
          // With an engine, the stream ends when the engine's stream does.
          if (!engine) controller.abort();
        });
  wake.set();
  try {
    yield* replay(past ?? [], (each) => isInRange(each) && matchesFilters(each, filters), signal);
    while (!controller.signal.aborted || (queue.length > 0 && !signal.aborted)) {
      if (queue.length > 0) {
        yield* queue.take();
        await setImmediate(); // A long backlog must not delay heartbeats.
        continue;
      }
      lines?.resume();
      await wake.wait(controller.signal);
    }
  } finally {
    cancel?.();
    unlisten();
    engine?.destroy();
    release();
  }
}

async function* replay(
  batches: AsyncIterable<readonly SwarmEvent[]> | Iterable<readonly SwarmEvent[]>,
  isWanted: (event: SwarmEvent) => boolean,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let count = 0;
  for await (const events of batches) {
    if (signal.aborted) return;
    for (const event of events) {
      if (isWanted(event)) yield Buffer.from(eventLine(event));
      if (++count % EVENTS_PER_TURN === 0) await setImmediate();
    }
  }
}

/** Queues complete lines from the engine, with backpressure. */
function readLines(
  engine: IncomingMessage,
  queue: EventQueue,
  wake: Wake,
  onEnd: () => void,
): IncomingMessage {
  let partial: Uint8Array = new Uint8Array(0);
  engine.on("data", (part: Buffer) => {
    const at = part.lastIndexOf(NEWLINE) + 1;
    if (at === 0) {
      partial = Buffer.concat([partial, part]);
      return;
    }
    queue.push(Buffer.concat([partial, part.subarray(0, at)]));
    partial = part.subarray(at);
    if (queue.length > MAX_QUEUED) engine.pause();
    wake.set();
  });
  engine.on("error", onEnd);
  engine.on("end", onEnd);
  return engine;
}
