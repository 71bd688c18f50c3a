import { OperationalError, errorCodeOf, messageOf } from "../../../../base/errors.ts";
import {
  STALL_TOLERANT,
  abortOnDeadline,
  childController,
  withDeadline,
} from "../../../../system/async/deadline.ts";
import type { Clock } from "../../../../system/clock.ts";
import type { Channel, Dialer } from "../../../../system/rpc.ts";
import { BlobsService } from "../../../../wire/generated/services.ts";

/** A manager that sends nothing for this long is skipped. */
export const SILENCE_MS = 10_000;

export interface BlobClientDeps {
  readonly clock: Clock;
  readonly dialer: Pick<Dialer, "certified">;
  /** `host:port` of the other managers. */
  readonly addresses: () => readonly string[];
  /** This node's own manager, which is asked first. */
  readonly local?: () => Channel | undefined;
}

interface Source {
  readonly channel: Channel;
  readonly size: number;
}

/** Reads blobs from any manager that has them. Its connections carry nothing else. */
export class BlobClient {
  readonly #deps: BlobClientDeps;
  readonly #channels = new Map<string, Channel>();

  constructor(deps: BlobClientDeps) {
    this.#deps = deps;
  }

  async sizeOf(digest: string, signal: AbortSignal): Promise<number> {
    return (await this.#locate(digest, [], signal)).size;
  }

  /** Continues on another manager if one fails. The caller verifies the digest. */
  async *read(digest: string, start: number, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const failed: Channel[] = [];
    let offset = start;
    for (;;) {
      const { channel, size } = await this.#locate(digest, failed, signal);
      const open = (inner: AbortSignal) =>
        channel.serverStream(BlobsService.Read, { digest, offset }, { signal: inner });
      try {
        for await (const { data } of untilSilent(this.#deps.clock, open, signal)) {
          offset += data.length;
          yield data;
        }
        if (offset >= size) return;
      } catch (error) {
        if (signal.aborted || !(error instanceof OperationalError)) throw error;
        // The chunks so far may contain the damage.
        if (error.code === "dataLoss" && offset > start) throw error;
      }
      failed.push(channel);
    }
  }

  close(): void {
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
  }

  /** Asks all other managers at once, so that one that is down causes no delay. */
  async #locate(digest: string, failed: readonly Channel[], signal: AbortSignal): Promise<Source> {
    const { clock, addresses, local } = this.#deps;
    const { controller, release } = childController(signal);
    const errors: unknown[] = [];
    const stat = async (channel: Channel): Promise<Source> => {
      const call = (inner: AbortSignal) =>
        channel.unary(BlobsService.Stat, { digest, offset: 0 }, { signal: inner });
      const { size } = await withDeadline(
        clock,
        SILENCE_MS,
        controller.signal,
        call,
        STALL_TOLERANT,
      );
      return { channel, size };
    };
    const first = (channels: readonly Channel[]): Promise<Source | undefined> =>
      Promise.any(channels.filter((each) => !failed.includes(each)).map(stat)).catch(
        (error: unknown) => void errors.push(...((error as AggregateError).errors as unknown[])),
      );
    try {
      const source =
        (await first([local?.() ?? []].flat())) ??
        (await first(addresses().map((address) => this.#channelTo(address))));
      signal.throwIfAborted();
      if (source) return source;
      throw missingBlob(digest, errors, failed.length > 0);
    } finally {
      controller.abort();
      release();
    }
  }

  #channelTo(address: string): Channel {
    const channel =
      this.#channels.get(address) ?? this.#deps.dialer.certified(address, { isBulk: true });
    this.#channels.set(address, channel);
    return channel;
  }
}

function missingBlob(digest: string, errors: readonly unknown[], wasInterrupted: boolean): Error {
  const failure = errors.find((error) => errorCodeOf(error) !== "notFound");
  if (failure === undefined && errors.length > 0 && !wasInterrupted) {
    const remedy = 'push the image again with "skein up" or "skein image push"';
    return new OperationalError("notFound", `No manager has blob ${digest}: ${remedy}`);
  }
  const cause = failure === undefined ? "" : `: ${messageOf(failure)}`;
  return new OperationalError("unavailable", `No reachable manager has blob ${digest}${cause}`);
}

/** Reads a stream, and throws `deadlineExceeded` if its next message takes longer than `SILENCE_MS`. */
export async function* untilSilent<T>(
  clock: Clock,
  open: (signal: AbortSignal) => AsyncIterable<T>,
  signal: AbortSignal,
): AsyncGenerator<T> {
  const { controller, release } = childController(signal);
  const messages = open(controller.signal)[Symbol.asyncIterator]();
  try {
    for (;;) {
      const read = (): Promise<IteratorResult<T>> => messages.next();
      const next = await abortOnDeadline(clock, SILENCE_MS, controller, read, STALL_TOLERANT);
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    controller.abort();
    release();
    await messages.return?.();
  }
}
