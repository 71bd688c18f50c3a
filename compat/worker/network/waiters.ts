import { Condition } from "../../../src/system/async/condition.ts";
import type { Clock } from "../../../src/system/clock.ts";

export class Waiters extends Condition {
  wakeAll(): void {
    this.changed();
  }

  waitFor(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
    return this.wait(signal, { clock, ms });
  }
}
