import { deepEqual } from "../../base/object/deep-equal.ts";
import type { Cluster, EncryptionKey, WeightedPeer } from "../../model/generated/types.ts";
import { durationMs } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Store } from "../store/store.ts";
import { LABELS } from "../../model/labels/table.ts";

/** With a shorter period, such as 5ms mistyped for 5s, healthy nodes would be marked down. */
const MIN_HEARTBEAT_MS = 500;

/** Cluster-wide data sent to every agent. */
export interface ClusterInfo {
  readonly managers: readonly WeightedPeer[];
  readonly networkKeys: readonly EncryptionKey[];
  readonly rootCa: Uint8Array;
  readonly cleansUp: boolean;
}

const NO_BYTES = new Uint8Array(0);

/** The manager list can change without a store commit, so it is also polled. */
const POLL_INTERVAL_MS = 1_000;

/** Keeps `ClusterInfo` up to date and calls `onChange` when it changes. */
export class ClusterUpdates {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #managers: () => readonly WeightedPeer[];
  readonly #onChange: () => void;
  readonly #wake = new Wake();
  #cluster: Cluster | undefined;
  #info: ClusterInfo;

  constructor(
    store: Store,
    clock: Clock,
    managers: () => readonly WeightedPeer[],
    onChange: () => void,
  ) {
    this.#store = store;
    this.#clock = clock;
    this.#managers = managers;
    this.#onChange = onChange;
    this.#info = this.#read();
  }

  get current(): ClusterInfo {
    return this.#info;
  }

  /** The heartbeat period from the cluster spec, or `fallbackMs` if unset. */
  heartbeatPeriodMs(fallbackMs: number): number {
    const periodMs = durationMs(this.#cluster?.spec.dispatcher?.heartbeatPeriod, 0);
    return periodMs > 0 ? Math.max(periodMs, MIN_HEARTBEAT_MS) : fallbackMs;
  }

  /** Schedules a re-read after a relevant commit. */
  refresh(): void {
    this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#wake.wait(signal, { clock: this.#clock, ms: POLL_INTERVAL_MS });
      const info = this.#read();
      if (deepEqual(info, this.#info)) continue;
      this.#info = info;
      this.#onChange();
    }
  }

  #read(): ClusterInfo {
    this.#cluster = this.#store.view((tx) => tx.clusters.all()[0]);
    return {
      managers: this.#managers(),
      networkKeys: this.#cluster?.networkBootstrapKeys ?? [],
      rootCa: this.#cluster?.rootCa?.caCert ?? NO_BYTES,
      cleansUp: LABELS.cleanup.read(this.#cluster?.spec.annotations.labels) === "on",
    };
  }
}
