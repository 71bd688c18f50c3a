import { backoffMs } from "../../base/backoff.ts";
import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import type { HistoryFile, HistoryFileList } from "../../model/generated/types.ts";
import { childController, withDeadline } from "../../system/async/deadline.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { serve, type Channel, type Dialer, type Route } from "../../system/rpc.ts";
import type { HistoryFiles } from "../../system/storage/history-files.ts";
import { HistoryService } from "../../wire/generated/services.ts";
import type { Archive } from "./archive.ts";

const FILES_PER_MESSAGE = 200;
const BACKOFF = { firstMs: 500, maxMs: 5000 };
/** For a manager of an earlier release, or a full disk. */
const LONG_RETRY_MS = 60_000;
/** Refusals in a row before `LONG_RETRY_MS` applies. A manager that is starting refuses the calls too. */
const PROMPT_RETRIES = 10;
const READ_TIMEOUT_MS = 60_000;
/** 8 MB/s, so that a new manager's copying does not delay the syncs of its Raft log. */
const BYTES_PER_MS = 8000;

export interface MirrorDeps extends Pick<Context, "clock" | "log"> {
  readonly archive: Archive;
  readonly files: HistoryFiles;
  readonly dialer: Pick<Dialer, "certified">;
}

/** Copies what the other managers' files have beyond this one's. */
export class Mirror {
  readonly routes: readonly Route[];
  readonly #deps: MirrorDeps;
  readonly #wake = new Wake();
  readonly #peers = new Map<string, AbortController>();
  #addresses: readonly string[] = [];

  constructor(deps: MirrorDeps) {
    this.#deps = deps;
    this.routes = [
      serve(HistoryService.WatchFiles, (_request, { signal }) => this.#announce(signal)),
      serve(HistoryService.ReadFile, async ({ name, offset }) => ({
        data: await deps.files.read(name, offset),
      })),
    ];
  }

  setPeers(addresses: readonly string[]): void {
    if (addresses.join() === this.#addresses.join()) return;
    this.#addresses = addresses;
    this.#wake.set();
  }

  /** Reconnects, and compares all files again. */
  restart(): void {
    for (const controller of this.#peers.values()) controller.abort();
    this.#peers.clear();
    this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    const loops = new WaitGroup();
    this.restart();
    while (!signal.aborted) {
      for (const [address, controller] of this.#peers)
        if (!this.#addresses.includes(address) && this.#peers.delete(address)) controller.abort();
      for (const address of this.#addresses.filter((each) => !this.#peers.has(each))) {
        const { controller, release } = childController(signal);
        this.#peers.set(address, controller);
        loops.start(this.#follow(address, controller.signal).finally(release));
      }
      await this.#wake.wait(signal);
    }
    await loops.settled();
  }

  async #follow(address: string, signal: AbortSignal): Promise<void> {
    const { clock, log, dialer } = this.#deps;
    let refusals = 0;
    for (let failures = 1; !signal.aborted; failures++) {
      let channel: Channel | undefined;
      try {
        channel = dialer.certified(address, { isBulk: true });
        const lists = channel.serverStream(HistoryService.WatchFiles, {}, { signal });
        for await (const { files } of lists) {
          for (const file of files) await this.#copy(channel, file, signal);
          failures = 1;
        }
      } catch (error) {
        const level = error instanceof OperationalError || signal.aborted ? "debug" : "error";
        log[level]("cannot copy a manager's kept events, samples and logs", { address, error });
        refusals = errorCodeOf(error) === "unavailable" ? 0 : refusals + 1;
      } finally {
        channel?.close();
      }
      const isLasting = refusals > PROMPT_RETRIES;
      await clock.sleep(isLasting ? LONG_RETRY_MS : backoffMs(BACKOFF, failures), signal);
    }
  }

  #copy(channel: Channel, file: HistoryFile, signal: AbortSignal): Promise<void> {
    const { clock, archive } = this.#deps;
    return archive.copy(file, async (offset) => {
      const { data } = await withDeadline(clock, READ_TIMEOUT_MS, signal, (inner) =>
        channel.unary(HistoryService.ReadFile, { name: file.name, offset }, { signal: inner }),
      );
      if (data.length > BYTES_PER_MS) await clock.sleep(data.length / BYTES_PER_MS, signal);
      return data;
    });
  }

  async *#announce(signal: AbortSignal): AsyncGenerator<HistoryFileList> {
    const { archive } = this.#deps;
    await archive.load();
    const newestFirst = archive.stored(archive.folders()).toReversed();
    const unsent = new Map(newestFirst.map(({ name, size }) => [name, size]));
    const wake = new Wake();
    const stop = archive.onGrowth(({ name, size }) => {
      unsent.set(name, size);
      wake.set();
    });
    try {
      while (!signal.aborted) {
        const files: HistoryFile[] = [];
        for (const [name, size] of unsent) {
          unsent.delete(name);
          if (files.push({ name, size }) === FILES_PER_MESSAGE) break;
        }
        yield { files };
        if (unsent.size === 0) await wake.wait(signal);
      }
    } finally {
      stop();
    }
  }
}
