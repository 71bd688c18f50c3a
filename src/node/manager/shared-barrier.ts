import { LOCK_KEY } from "../../model/access/caller.ts";
import type { Clock } from "../../system/clock.ts";
import type { CallOptions, Channel } from "../../system/rpc.ts";

/** Bounds what the holder can miss if this follower is cut off. */
const REUSE_MS = 2000;
/** Any other call may change the store. */
const READ_PATH = /\/(Get|List|Check)\w*$/;

/**
 * Lets the reads of a command that holds a project's lock share one read barrier, which costs two round
 * trips. The command sees all that preceded its lock, and every change made through this manager.
 */
export class SharedBarrier {
  readonly #clock: Clock;
  #changeCount = 0;
  #passed:
    { readonly lock: string; readonly changeCount: number; readonly atMs: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs `barrier`, unless the caller's last one still counts. */
  async pass({ metadata }: CallOptions, barrier: () => Promise<void>): Promise<void> {
    const lock = metadata?.[LOCK_KEY];
    const [changeCount, atMs] = [this.#changeCount, this.#clock.monotonicMs()];
    const passed = this.#passed?.lock === lock ? this.#passed : undefined;
    if (passed?.changeCount === changeCount && atMs - passed.atMs < REUSE_MS) return;
    await barrier();
    if (lock !== undefined) this.#passed = { lock, changeCount, atMs };
  }

  /** Returns a channel whose possible changes end the sharing. A call that fails may have made one too. */
  watch(leader: Channel): Channel {
    const onChange = (): void => {
      this.#changeCount++;
    };
    return {
      unary: (method, request, options) => {
        const response = leader.unary(method, request, options);
        return READ_PATH.test(method.path) ? response : response.finally(onChange);
      },
      async *serverStream(method, request, options) {
        try {
          yield* leader.serverStream(method, request, options);
        } finally {
          onChange();
        }
      },
      clientStream: (method, options) => {
        const stream = leader.clientStream(method, options);
        return {
          send: (each) => stream.send(each),
          finish: () => stream.finish().finally(onChange),
        };
      },
      close: () => leader.close(),
    };
  }
}
