import { OperationalError, notLeading } from "../../../base/errors.ts";
import { confirmedVolumesOf, generationOf } from "../../../manager/volumes/core/confirmations.ts";
import { VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import type { ConfirmWritesRequest } from "../../../model/generated/types.ts";
import { unlessAborted } from "../../../system/async/deadline.ts";
import { Wake } from "../../../system/async/wake.ts";
import { followStore } from "../../../system/async/watch-store.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { Coverage } from "./coverage.ts";
import { HomeAnswers } from "./home-answers.ts";
import type { WaitGroup } from "../../../system/async/wait-group.ts";
import { ignoreOperational } from "./standby-call.ts";

/** For each service. */
const MAX_WAITERS = 5_000;
const POLL_MS = 1_000;

/** Resolves if this manager has still led at some time after the call. */
export type LeaderCheck = (signal: AbortSignal) => Promise<void>;

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** The replies of one service. They all belong to its present generation. */
interface Queue {
  /** By ticket, oldest first. */
  readonly waiters: Map<number, Waiter>;
  /** The latest ticket. */
  newest: number;
  names: readonly string[];
  /** Undefined if the service was removed. */
  generation: string | undefined;
  /** False after a commit. */
  isCurrent: boolean;
}

/** The replies up to `ticket` may leave without a round of this volume. */
interface Release {
  readonly name: string;
  readonly waitedMs: number;
  readonly ticket: number;
  readonly wasProtected: boolean;
}

/** Holds the proxies' replies to writing requests, during one term, until no automatic failover can lose their writes. */
export class HeldReplies {
  readonly coverage: Coverage;
  readonly #term: CommandCall;
  readonly #checkLeader: LeaderCheck;
  readonly #onAwaited: () => void;
  /** By service ID. */
  readonly #queues = new Map<string, Queue>();
  /** The volumes that need a round, with the monotonic time from which the wait for it counts. */
  #awaitedSinceMs = new Map<string, number>();
  readonly #wake = new Wake();
  readonly #answers: HomeAnswers;

  /** Calls `onAwaited` when a volume begins to need a round. */
  constructor(
    term: CommandCall,
    background: WaitGroup,
    checkLeader: LeaderCheck,
    onAwaited: () => void,
  ) {
    this.#term = term;
    this.#checkLeader = checkLeader;
    this.#onAwaited = onAwaited;
    this.#answers = new HomeAnswers(term, background, () => this.#wake.set());
    this.coverage = new Coverage(term.clock, (names) => {
      for (const name of names) this.#awaitedSinceMs.delete(name);
      this.#wake.set();
    });
  }

  get count(): number {
    return [...this.#queues.values()].reduce((sum, { waiters }) => sum + waiters.size, 0);
  }

  awaitsRound(names: readonly string[]): boolean {
    return names.some((name) => this.#awaitedSinceMs.has(name));
  }

  /** Resolves once the reply may leave. Rejects with `aborted` only if its generation has ended. */
  async hold({ serviceId, generation }: ConfirmWritesRequest, signal: AbortSignal): Promise<void> {
    if (this.#term.signal.aborted) throw notLeading();
    const queue = this.#queueOf(serviceId);
    if (queue.generation !== generation) throw outdated();
    if (queue.waiters.size >= MAX_WAITERS)
      throw new OperationalError("resourceExhausted", `${MAX_WAITERS} replies are already waiting`);
    const ticket = this.coverage.draw();
    const answer = new Promise<void>((resolve, reject) => {
      queue.waiters.set(ticket, { resolve, reject });
    });
    queue.newest = ticket;
    this.#wake.set();
    await unlessAborted(answer, signal).finally(() => queue.waiters.delete(ticket));
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#term;
    const invalidate = (): void => {
      for (const queue of this.#queues.values()) queue.isCurrent = false;
      if (this.#queues.size > 0) this.#wake.set();
    };
    using _commits = followStore(store, invalidate);
    invalidate();
    try {
      while (!signal.aborted) {
        this.#answer();
        await this.#releaseWithoutRound(signal).catch(ignoreOperational);
        await this.#wake.wait(signal, this.#queues.size > 0 ? { clock, ms: POLL_MS } : undefined);
      }
    } finally {
      for (const queue of this.#queues.values()) rejectAll(queue, notLeading());
    }
  }

  #queueOf(serviceId: string): Queue {
    const queue = this.#queues.get(serviceId) ?? {
      waiters: new Map<number, Waiter>(),
      newest: 0,
      names: [],
      generation: undefined,
      isCurrent: false,
    };
    this.#queues.set(serviceId, queue);
    if (queue.isCurrent) return queue;
    return this.#term.store.view((tx) => {
      const service = tx.services.get(serviceId);
      const generation = service && generationOf(volumeView(tx), service);
      if (generation !== queue.generation) rejectAll(queue, outdated());
      const names = service ? confirmedVolumesOf(volumeView(tx), service) : [];
      return Object.assign(queue, { names, generation, isCurrent: true });
    });
  }

  #answer(): void {
    for (const serviceId of this.#queues.keys()) {
      const { waiters, names } = this.#queueOf(serviceId);
      const settled = this.coverage.settledOf(names);
      for (const [ticket, { resolve }] of waiters) {
        if (ticket > settled) break;
        waiters.delete(ticket);
        resolve();
      }
      if (waiters.size === 0) this.#queues.delete(serviceId);
    }
  }

  /** One transaction serves all replies that have arrived since the last. */
  async #releaseWithoutRound(signal: AbortSignal): Promise<void> {
    const { coverage } = this;
    const releases = this.#provenReleases(this.#sortVolumes());
    const needsNoVolume = [...this.#queues.values()].some(({ names }) => names.length === 0);
    if (releases.length === 0 && !needsNoVolume) return;
    const { newest } = coverage;
    const done = await this.#term.update((tx) =>
      releases.filter(({ name, waitedMs, ticket }) =>
        coverage.unprotect(tx, name, waitedMs, ticket),
      ),
    );
    // A transaction that writes nothing also succeeds on a leader that has been replaced.
    await this.#checkLeader(signal);
    coverage.settle([], newest); // For the replies that depend on no volume.
    for (const { name, ticket } of done) coverage.settle([name], ticket);
    this.#wake.set();
    const volume = done.flatMap(({ name, wasProtected }) => (wasProtected ? name : [])).join(", ");
    if (volume)
      this.#term.log.warn("replies leave before the standby has their writes", { volume });
  }

  /** Returns the releases that their homes' answers allow, and asks for the missing answers. */
  #provenReleases(waitsMs: ReadonlyMap<string, number>): readonly Release[] {
    return [...waitsMs].flatMap(([name, waitedMs]) => {
      const home = this.#term.store.view((tx) => VOLUME_HOMES.get(tx, name));
      if (!home) return [];
      this.#answers.ask(home.nodeId, this.coverage.newest);
      const ticket = this.#answers.ticketOf(home.nodeId);
      const wasProtected = home.unprotectedMs === 0;
      return this.#hasWaiter(name, ticket) ? { name, waitedMs, ticket, wasProtected } : [];
    });
  }

  /** True if a reply up to this ticket waits for the volume. */
  #hasWaiter(name: string, newest: number): boolean {
    const settled = this.coverage.settledOf([name]);
    return [...this.#queues.values()].some(
      ({ names, waiters }) =>
        names.includes(name) &&
        [...waiters.keys()].some((each) => each > settled && each <= newest),
    );
  }

  /** Notes the volumes that need a round. Returns those whose replies may leave without one, with their waits. */
  #sortVolumes(): ReadonlyMap<string, number> {
    const { store, clock } = this.#term;
    const nowMs = clock.monotonicMs();
    const earlier = this.#awaitedSinceMs;
    const awaited = new Map<string, number>();
    const waitsMs = new Map<string, number>();
    for (const name of this.#unsettledNames()) {
      const sinceMs = earlier.get(name) ?? nowMs;
      const verdict = store.view((tx) =>
        this.coverage.verdictOf(volumeView(tx), name, nowMs - sinceMs),
      );
      // A home that returns gets the whole time for its round.
      awaited.set(name, verdict === "held" ? nowMs : sinceMs);
      if (verdict === "unprotected" || verdict === "passing") waitsMs.set(name, nowMs - sinceMs);
    }
    this.#awaitedSinceMs = awaited;
    if ([...awaited.keys()].some((name) => !earlier.has(name))) this.#onAwaited();
    return waitsMs;
  }

  #unsettledNames(): ReadonlySet<string> {
    return new Set(
      [...this.#queues.values()].flatMap(({ names, newest }) =>
        names.filter((name) => this.coverage.settledOf([name]) < newest),
      ),
    );
  }
}

function rejectAll({ waiters }: Queue, error: Error): void {
  for (const { reject } of waiters.values()) reject(error);
  waiters.clear();
}

function outdated(): Error {
  return new OperationalError("aborted", "the data may have gone back since the request began");
}
