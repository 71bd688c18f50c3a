import { Semaphore } from "../../../src/system/async/semaphore.ts";
import type { Clock } from "../../../src/system/clock.ts";

export class Permits extends Semaphore {
  constructor(clock: Clock, { count, holdMs }: { count: number; holdMs: number }) {
    super(count, { clock, holdMs });
  }
}
