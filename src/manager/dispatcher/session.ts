import { OperationalError } from "../../base/errors.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Incumbent } from "./core/incumbent.ts";

/** Change notifications for one open stream of a session. */
export class Feed {
  readonly wake = new Wake();
  /** Ends the stream. */
  readonly controller = new AbortController();
  readonly #dirty = new Set<string>();

  mark(taskId: string): void {
    this.#dirty.add(taskId);
    this.wake.set();
  }

  takeDirty(): readonly string[] {
    const taskIds = [...this.#dirty];
    this.#dirty.clear();
    return taskIds;
  }
}

/** One registration of an agent. Ending the session ends all of its streams. */
export class Session {
  readonly id: string;
  readonly nodeId: string;
  /** Replaced each time the agent opens or resumes the session. */
  incumbent: Incumbent | undefined;
  readonly #ended = new AbortController();
  readonly #sessionFeeds = new Set<Feed>();
  readonly #taskFeeds = new Set<Feed>();

  constructor(id: string, nodeId: string) {
    this.id = id;
    this.nodeId = nodeId;
  }

  /** Aborts with an OperationalError when the session ends. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  get hasEnded(): boolean {
    return this.ended.aborted;
  }

  /** Number of open Session streams. */
  get attachedCount(): number {
    return this.#sessionFeeds.size;
  }

  end(reason: OperationalError): void {
    this.#ended.abort(reason);
    for (const feed of [...this.#sessionFeeds, ...this.#taskFeeds]) feed.controller.abort(reason);
  }

  /** Throws the abort reason if the session has ended. */
  check(): void {
    this.ended.throwIfAborted();
  }

  /** Opens a feed that wakes when the session message may have changed. */
  openSessionFeed(): Feed {
    return this.#addFeed(this.#sessionFeeds);
  }

  /** Opens a feed that collects the ids of the node's changed tasks. */
  openTaskFeed(): Feed {
    return this.#addFeed(this.#taskFeeds);
  }

  close(feed: Feed): void {
    this.#sessionFeeds.delete(feed);
    this.#taskFeeds.delete(feed);
  }

  wakeSessionFeeds(): void {
    for (const feed of this.#sessionFeeds) feed.wake.set();
  }

  taskChanged(taskId: string): void {
    for (const feed of this.#taskFeeds) feed.mark(taskId);
  }

  #addFeed(feeds: Set<Feed>): Feed {
    const feed = new Feed();
    feeds.add(feed);
    if (this.hasEnded) feed.controller.abort(this.ended.reason);
    return feed;
  }
}

/** Source of the text: swarmkit dispatcher. Docker's agents expect it. */
export function invalidSession(): OperationalError {
  return new OperationalError("invalidArgument", "session invalid");
}
