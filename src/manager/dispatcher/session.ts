import { OperationalError } from "../../base/errors.ts";
import { Wake } from "../../system/async/wake.ts";

/** Change notifications for one open stream of a session. */
export class Feed {
  readonly wake = new Wake();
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

  /** Number of open Session streams. */
  get attachedCount(): number {
    return this.#sessionFeeds.size;
  }

  end(reason: OperationalError): void {
    this.#ended.abort(reason);
  }

  /** Throws the abort reason if the session has ended. */
  check(): void {
    if (!this.#ended.signal.aborted) return;
    const reason: unknown = this.#ended.signal.reason;
    throw reason instanceof OperationalError ? reason : invalidSession();
  }

  /** Opens a feed that wakes when the session message may have changed. */
  openSessionFeed(): Feed {
    return addFeed(this.#sessionFeeds);
  }

  /** Opens a feed that collects the ids of the node's changed tasks. */
  openTaskFeed(): Feed {
    return addFeed(this.#taskFeeds);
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
}

function addFeed(feeds: Set<Feed>): Feed {
  const feed = new Feed();
  feeds.add(feed);
  return feed;
}

/** Source of the text: swarmkit dispatcher. Docker's agents expect it. */
export function invalidSession(): OperationalError {
  return new OperationalError("invalidArgument", "session invalid");
}
