import { controlOf } from "../../api/control-client.ts";
import { volumeView } from "../../manager/volumes/volume-records.ts";
import { unlessAborted, withDeadline } from "../../system/async/deadline.ts";
import { VolumesService } from "../../wire/generated/services.ts";
import type { BoardDeps } from "./board-deps.ts";

/** A measurement reads every directory of every volume. */
const MAX_AGE_MS = 5 * 60_000;
/** Applies instead after a volume has got a new home. */
const MIN_AGE_MS = 10_000;
/** A page or a report waits this long for new sizes, and then uses the old ones. */
const WAIT_MS = 500;
const CALL_MS = 10_000;

/** Measures the volumes in the background, and only while a reader asks for them. */
export class VolumeSizes {
  readonly #deps: BoardDeps;
  /** By node id and name. */
  #bytes = new Map<string, number>();
  #last: { readonly atMs: number; readonly homes: string } | undefined;

  constructor(deps: BoardDeps) {
    this.#deps = deps;
  }

  readonly bytesOf = (nodeId: string, name: string): number | undefined =>
    this.#bytes.get(`${nodeId}/${name}`);

  /** Starts a measurement if one is due, and waits briefly for it. Never rejects. */
  async refresh(): Promise<void> {
    const { manager, clock } = this.#deps;
    const ageMs = clock.monotonicMs() - (this.#last?.atMs ?? -Infinity);
    if (ageMs < MIN_AGE_MS) return;
    const keys = manager.store
      .view((tx) => volumeView(tx).homes.all())
      .flatMap(({ nodeId, name, isCreated }) => (isCreated ? `${nodeId}/${name}` : []));
    const homes = keys.join();
    if (keys.length === 0 || (homes === this.#last?.homes && ageMs < MAX_AGE_MS)) return;
    this.#last = { atMs: clock.monotonicMs(), homes };
    const measured = this.#measure(keys);
    const { signal } = new AbortController();
    await withDeadline(clock, WAIT_MS, signal, (deadline) =>
      unlessAborted(measured, deadline),
    ).catch(() => undefined);
  }

  /** A node that is down keeps its last sizes. */
  async #measure(keys: readonly string[]): Promise<void> {
    const { manager, clock, log } = this.#deps;
    try {
      const control = controlOf(manager, clock, CALL_MS);
      const { sizes } = await control(
        VolumesService.Measure,
        { name: "" },
        new AbortController().signal,
      );
      const wanted = new Set(keys);
      const found = sizes.map(({ nodeId, name, bytes }) => [`${nodeId}/${name}`, bytes] as const);
      this.#bytes = new Map([...this.#bytes, ...found].filter(([key]) => wanted.has(key)));
    } catch (error) {
      log.debug("a lookup for the board failed", { error });
    }
  }
}
