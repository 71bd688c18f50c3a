import { OperationalError } from "../../src/base/errors.ts";
import type { Task } from "../../src/model/generated/types.ts";
import type { GateRequest, Gates } from "../../src/worker/engine/gates.ts";
import type { SimEngineHost } from "./engine.ts";

/** The gates in a host's kernel. Each closes as late as its contract allows. */
export class SimGates implements Gates {
  /** Makes every call fail, as on a host that cannot run nft. */
  isBroken = false;
  /** Called when a closed gate opens. */
  readonly reopenListeners: ((task: Task) => void)[] = [];
  readonly #engine: SimEngineHost;
  readonly #untilMs = new Map<string, number>();

  constructor(engine: SimEngineHost) {
    this.#engine = engine;
  }

  has(taskId: string): boolean {
    return this.#untilMs.has(taskId);
  }

  isClosed(taskId: string): boolean {
    return (this.#untilMs.get(taskId) ?? Infinity) <= this.#engine.watchdog.nowMs();
  }

  async open({ taskId, untilMs }: GateRequest): Promise<void> {
    const container = this.#engine.find(taskId);
    if (this.isBroken || container?.phase !== "running")
      throw new OperationalError("unavailable", "Cannot run nft");
    const wasClosed = this.isClosed(taskId);
    this.#untilMs.set(taskId, untilMs);
    if (wasClosed && !this.isClosed(taskId))
      for (const listener of this.reopenListeners) listener(container.task);
  }

  remove(taskId: string): void {
    this.#untilMs.delete(taskId);
  }
}
