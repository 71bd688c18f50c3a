import { messageOf } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { childController } from "../../../../system/async/deadline.ts";
import type { Clock } from "../../../../system/clock.ts";
import { exists } from "../../../../worker/engine/volumes/directories.ts";
import {
  LEAN,
  hasSurplus,
  isLow,
  shouldGrow,
  wantedSize,
  type Demand,
  type Space,
} from "../../core/space.ts";
import {
  afterShrinkStep,
  growthWarning,
  homeDemand,
  homeWarning,
  isShrinkDue,
  NO_SURPLUS,
  standbyWarning,
  type ShrinkTimer,
} from "../../core/room-rules.ts";
import { burstBytesOf, nextTrend, usedBytesOf, type WriteTrend } from "../../core/write-trend.ts";
import type { PoolFile } from "./pool-file.ts";
import { readCopyMark } from "./read-copy.ts";
import { hostSpaceOf } from "./reservation.ts";
import { entriesOf } from "./subvolumes.ts";

const STREAM_STEP_BYTES = 16 << 20;

interface Shrinking {
  readonly controller: AbortController;
  readonly ended: Promise<unknown>;
  /** From before the step, during which Btrfs counts the space that it vacates as used. */
  readonly usedBytes: number;
}

/** Grows one pool ahead of its writers, and returns its surplus to the host. */
export class Room {
  readonly #file: PoolFile;
  readonly #live: string;
  readonly #clock: Pick<Clock, "monotonicMs">;
  #demand = LEAN;
  #trend: WriteTrend | undefined;
  #overflowMs = -Infinity;
  #timer: ShrinkTimer = { ...NO_SURPLUS, nextStepMs: 0 };
  #isReceiving = false;
  #shrinking: Shrinking | undefined;

  constructor(file: PoolFile, live: string, clock: Pick<Clock, "monotonicMs">) {
    this.#file = file;
    this.#live = live;
    this.#clock = clock;
  }

  get isLean(): boolean {
    return this.#demand.isLean;
  }

  async usedBytes(): Promise<number> {
    const usage = await this.#file.usage();
    return this.#shrinking?.usedBytes ?? (usage ? usedBytesOf(usage) : 0);
  }

  /** Creates or grows the pool for this much data. Throws if the host has no room. */
  async reserve(dataBytes: number): Promise<void> {
    await this.#readDemand();
    const spaceWithData = async (): Promise<Space> => {
      const { sizeBytes = 0 } = (await this.#file.space()) ?? {};
      return { sizeBytes, freeBytes: sizeBytes - dataBytes };
    };
    if (hasSurplus(await spaceWithData(), this.#demand)) return;
    await this.stopShrinking();
    if (shouldGrow(await spaceWithData(), this.#demand))
      await this.#file.reserve(dataBytes, this.#demand);
  }

  /** Grows the pool as far as its role needs and the host allows. Returns a warning if it stays low, or "". */
  async ensure(): Promise<string> {
    await this.#readDemand();
    const failure = await this.#grow(0).then(() => undefined, messageOf);
    const usage = await this.#file.usage();
    if (!usage || this.#shrinking) return "";
    return growthWarning({ path: this.#file.path, usage, demand: this.#demand }, failure);
  }

  /** Like `ensure`, but also reports a failed write, a missed size, and too little room for a promotion. */
  async warning(): Promise<string> {
    const lack = await this.ensure();
    const { path } = this.#file;
    const usage = await this.#file.usage();
    if (lack !== "") return `${lack}. The pool is ${path}`;
    if (!usage || this.#shrinking) return "";
    const room = { path, usage, demand: this.#demand };
    return this.isLean
      ? standbyWarning(room, await hostSpaceOf(path))
      : homeWarning(room, this.#clock.monotonicMs() - this.#overflowMs);
  }

  /** Samples a home's usage, and grows it by the speed of its writers. Calls must not overlap. */
  async followWrites(): Promise<void> {
    const usage = this.#demand.isLean ? undefined : await this.#file.usage();
    const nowMs = this.#clock.monotonicMs();
    this.#trend = usage && !this.#shrinking ? nextTrend(this.#trend, usage, nowMs) : undefined;
    if (this.#trend?.hasOverflowed === true) this.#overflowMs = nowMs;
    const burstBytes = this.#trend ? burstBytesOf(this.#trend) : 0;
    if (usage && shouldGrow(usage, { ...this.#demand, burstBytes })) await this.#grow(burstBytes);
  }

  /** Pauses the stream while the pool grows. It can exceed the sender's usage, because holes arrive as zeros. */
  async *aheadOf(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    this.#isReceiving = true;
    try {
      for await (const chunk of stream) {
        if ((bytes += chunk.length) >= STREAM_STEP_BYTES) {
          bytes = 0;
          await this.#grow(0);
        }
        yield chunk;
      }
    } finally {
      this.#isReceiving = false;
    }
  }

  /** Shrinks the pool by one step, if that is due. Calls must not overlap. */
  async giveBack(signal: AbortSignal): Promise<void> {
    const usage = await this.#file.usage();
    const startMs = this.#clock.monotonicMs();
    const burstBytes = this.#trend ? burstBytesOf(this.#trend) : 0;
    if (!usage) return;
    // After an interruption, the file is larger than its file system.
    const sizeBytes = await this.#file.bytes();
    const usedBytes = usedBytesOf(usage);
    const space = { sizeBytes, freeBytes: sizeBytes - usedBytes };
    if (!hasSurplus(space, { ...this.#demand, burstBytes })) {
      this.#timer = { ...this.#timer, ...NO_SURPLUS };
      return;
    }
    const host = await hostSpaceOf(this.#file.path);
    this.#timer = { ...this.#timer, surplusSinceMs: this.#timer.surplusSinceMs ?? startMs };
    if (this.#isReceiving || !isShrinkDue(this.#timer, this.#demand, host, startMs)) return;
    const { controller, release } = childController(signal);
    const step = this.#shrink(wantedSize(usedBytes, this.#demand), controller.signal);
    const ended = step.catch(() => false).finally(() => (this.#shrinking = undefined));
    this.#shrinking = { controller, ended, usedBytes };
    const hasGained = await ended.finally(release);
    this.#timer = afterShrinkStep(this.#timer, hasGained, startMs, this.#clock.monotonicMs());
    if (!controller.signal.aborted) await step;
  }

  async stopShrinking(): Promise<void> {
    this.#timer = { ...this.#timer, surplusSinceMs: undefined };
    this.#shrinking?.controller.abort();
    await this.#shrinking?.ended;
  }

  /** Moving damaged metadata would make the pool read-only. */
  async #shrink(bytes: number, signal: AbortSignal): Promise<boolean> {
    const { damage } = await readCopyMark(this.#file.mountPoint);
    return damage === "" && this.#file.shrinkTowards(bytes, signal);
  }

  async #grow(burstBytes: number): Promise<void> {
    const demand = { ...this.#demand, burstBytes };
    const isShrinking = this.#shrinking !== undefined;
    const usage = await this.#file.usage();
    if (!usage || !shouldGrow(usage, demand) || (isShrinking && !isLow(usage))) return;
    await this.stopShrinking();
    await (isShrinking ? this.#grow(burstBytes) : this.#file.grow(usedBytesOf(usage), demand));
  }

  async #readDemand(): Promise<void> {
    const before = this.#demand;
    const demand = await demandOf(this.#file.mountPoint, this.#live);
    if (deepEqual(demand, before)) return;
    [this.#demand, this.#overflowMs] = [demand, -Infinity];
    await this.stopShrinking();
  }
}

async function demandOf(mountPoint: string, live: string): Promise<Demand> {
  if (!(await exists(live))) return LEAN;
  const mark = await readCopyMark(mountPoint);
  return homeDemand(mark, mark.supersededNames.length === 0 ? [] : await entriesOf(live));
}
