import { eventOf, type SwarmEvent } from "../../api/events/swarm-event.ts";
import { taskEventOf } from "../../api/events/task-event.ts";
import { messageOf } from "../../base/errors.ts";
import { objectIn } from "../../base/json.ts";
import { shortened } from "../../base/text.ts";
import type { Archive } from "../../manager/history/archive.ts";
import { compareTimes } from "../../model/log-position.ts";
import { timestampMs, timestampOf } from "../../model/time.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { RepeatedWarning } from "../../system/repeated-warning.ts";
import { ChangeFeed, type ChangeSource } from "../manager/change-feed.ts";

const FLUSH_MS = 1000;
/** Per type and flush. A deployment of thousands of tasks is recorded in part. */
const MAX_UNWRITTEN = 1000;
const MAX_VALUE_CHARS = 2000;
/** An event is written at most this long after its time, on any manager's clock. */
const DELAY_MS = 60_000;

interface EventDeps extends Pick<Context, "clock" | "log"> {
  readonly archive: Archive;
}

interface Cursor {
  readonly batches: AsyncIterator<readonly string[]>;
  /** The file's unread events are not much older than this. */
  atMs: number;
}

/** Every manager writes the events that it sees, so those of an election are kept too. */
export class KeptEvents {
  readonly #deps: EventDeps;

  constructor(deps: EventDeps) {
    this.#deps = deps;
  }

  async run(source: ChangeSource, signal: AbortSignal): Promise<void> {
    const { clock, log, archive } = this.#deps;
    const warning = new RepeatedWarning(log, "cannot keep events");
    const unwritten = new Map<string, SwarmEvent[]>();
    const wake = new Wake();
    const add = (type: string, create: () => SwarmEvent | undefined): void => {
      const events = unwritten.get(type) ?? [];
      const event = events.length < MAX_UNWRITTEN ? create() : undefined;
      if (!event) return;
      events.push(event);
      unwritten.set(type, events);
      wake.set();
    };
    const feed = new ChangeFeed();
    feed.listen((change) => add(change.kind, () => eventOf(change, timestampOf(clock.wallMs()))));
    feed.listenToTasks((change) =>
      add("task", () => taskEventOf(change, timestampOf(clock.wallMs()))),
    );
    const stop = feed.follow(source);
    while (!signal.aborted) {
      await wake.wait(signal);
      await clock.sleep(FLUSH_MS, signal);
      const batches = [...unwritten];
      unwritten.clear();
      // One folder per type, so that a restart loop displaces no event of a node.
      for (const [type, events] of batches)
        await archive
          .write(`events/${type}`, () => events.map(formatEvent))
          .then(
            () => warning.succeeded(),
            (error: unknown) => warning.failed(messageOf(error)),
          );
    }
    stop();
  }

  /** Merges all managers' files with `recent`, and yields each event once, in batches, oldest first. */
  async *read(
    sinceMs: number,
    untilMs: number,
    recent: readonly SwarmEvent[],
  ): AsyncGenerator<readonly SwarmEvent[]> {
    const { archive } = this.#deps;
    // A failing disk must not hide the other events.
    await archive.load().catch(() => undefined);
    const cursors = archive
      .since(archive.folders("events/"), sinceMs - DELAY_MS)
      .map((file): Cursor => ({ batches: archive.lines(file), atMs: file.startMs }));
    const pending = new Map(recent.map((event) => [eventKey(event), event]));
    let doneMs = -Infinity;
    for (let cursor; (cursor = cursors.shift()) && cursor.atMs - DELAY_MS <= untilMs;) {
      if (cursor.atMs - DELAY_MS > doneMs)
        yield takeBefore(pending, (doneMs = cursor.atMs - DELAY_MS));
      const batch = await cursor.batches.next().catch(() => undefined);
      if (!batch || batch.done) continue;
      for (const event of batch.value.flatMap((line) => parseEvent(line) ?? [])) {
        const [key, atMs] = [eventKey(event), timestampMs(event.time)];
        cursor.atMs = Math.max(cursor.atMs, atMs);
        // A manager that catches up writes old events, which the others have written in time.
        if (atMs >= doneMs && !pending.has(key)) pending.set(key, event);
      }
      const { atMs } = cursor;
      const later = cursors.findIndex((each) => each.atMs > atMs);
      cursors.splice(later < 0 ? cursors.length : later, 0, cursor);
    }
    yield takeBefore(pending, Infinity);
  }
}

/** The same on every manager. Only the time of a removal is a manager's own. */
function eventKey({ id, action, time, attributes }: SwarmEvent): string {
  if (action === "remove") return id;
  return `${id} ${action} ${time.seconds}.${time.nanos} ${Object.keys(attributes).join()}`;
}

function takeBefore(pending: Map<string, SwarmEvent>, endMs: number): readonly SwarmEvent[] {
  const due = [...pending].filter(([, { time }]) => timestampMs(time) < endMs);
  for (const [key] of due) pending.delete(key);
  return due.map(([, event]) => event).sort((left, right) => compareTimes(left.time, right.time));
}

function formatEvent(event: SwarmEvent): string {
  return JSON.stringify(event, (_key, value: unknown) =>
    typeof value === "string" ? shortened(value, MAX_VALUE_CHARS) : value,
  );
}

function parseEvent(line: string): SwarmEvent | undefined {
  return objectIn(line) as SwarmEvent | undefined; // Only managers write the files.
}
