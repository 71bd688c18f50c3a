import type { Proposer } from "../../src/manager/replicated-store/raft-seam.ts";
import { ReplicatedStore } from "../../src/manager/replicated-store/replicated-store.ts";
import type { WriteTx } from "../../src/manager/store/store.ts";
import type { SimProcess } from "../simulator/process.ts";

/** The real store of a simulated manager, committing locally without raft. */
export class LocalStore extends ReplicatedStore implements Proposer {
  /** Awaited before each commit. Replace it to simulate a slow or failing quorum. */
  commitPoint: () => Promise<void>;
  commitCount = 0;
  readonly #process: SimProcess;

  constructor(process: SimProcess) {
    super(process);
    this.#process = process;
    const never = new AbortController().signal;
    this.commitPoint = () => process.clock.sleep(2, never);
    this.connect(this, never);
  }

  async propose(data: Uint8Array, local: unknown): Promise<number> {
    await this.commitPoint();
    const index = this.appliedIndex + 1;
    this.commitCount++;
    this.apply(index, data, local);
    return index;
  }

  /** Commits a transaction for test setup, bypassing `commitPoint`. */
  async write(change: (tx: WriteTx) => void): Promise<void> {
    const { commitPoint } = this;
    this.commitPoint = () => Promise.resolve();
    try {
      await this.#process.sim.finish(this.update(change));
    } finally {
      this.commitPoint = commitPoint;
    }
  }
}
