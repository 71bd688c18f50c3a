import type { UsageSample } from "../../../model/board/details.ts";
import type { DiskUsage, UsageTotal, Disk } from "../../../model/generated/types.ts";
import { disksOf } from "../../../model/disks/space.ts";
import { TrafficHistory } from "./traffic-history.ts";

/** More than twice the longest interval between an agent's reports. */
export const MAX_AGE_MS = 150_000;
const RETENTION_MS = 2 * 3_600_000;
/** Bounds the memory if the clock jumps back or sessions restart often. */
const MAX_ROUNDS = 400;
const FIELDS = 5;

interface Round {
  readonly atMs: number;
  /** Sorted. Shared with the previous round unless a service or node was added or removed. */
  readonly ids: readonly string[];
  readonly values: Float32Array;
}

/** Recent usage of every service and node, at 20 bytes per sample. */
export class UsageHistory {
  readonly traffic = new TrafficHistory();
  #rounds: readonly Round[] = [];
  #nodes = new Map<string, UsageTotal>();

  add(atMs: number, totals: readonly UsageTotal[]): void {
    const sorted = totals.toSorted((left, right) => (left.id < right.id ? -1 : 1));
    const before = this.#rounds.at(-1)?.ids ?? [];
    const isSame =
      before.length === sorted.length && sorted.every(({ id }, at) => id === before[at]);
    const ids = isSame ? before : sorted.map(({ id }) => id);
    const values = Float32Array.from(
      sorted.flatMap(({ tasks, memory, cpus, maxMemory, maxCpus }) => [
        tasks,
        memory,
        cpus,
        maxMemory,
        maxCpus,
      ]),
    );
    const recent = this.#rounds.filter((round) => atMs - round.atMs < RETENTION_MS);
    this.#rounds = [...recent, { atMs, ids, values }].slice(-MAX_ROUNDS);
    this.#nodes = new Map(
      totals.filter((each) => each.disk ?? each.disks).map((each) => [each.id, each]),
    );
  }

  /** Returns the samples of a service or node, oldest first. */
  samples(id: string): readonly UsageSample[] {
    return this.#rounds.flatMap(({ atMs, ids, values }) => {
      const at = ids.indexOf(id);
      if (at < 0) return [];
      const [tasks = 0, memory = 0, cpus = 0, maxMemory = 0, maxCpus = 0] = values.subarray(
        at * FIELDS,
      );
      return { atMs, tasks, memory, cpus, maxMemory, maxCpus };
    });
  }

  /** Returns the latest totals of the nodes, unless they are outdated, as without a leader. */
  nodes(nowMs: number): readonly UsageTotal[] {
    const ageMs = nowMs - (this.#rounds.at(-1)?.atMs ?? -Infinity);
    return ageMs > MAX_AGE_MS ? [] : [...this.#nodes.values()];
  }

  /** Returns the file system of the node's state directory. */
  disk(nodeId: string): DiskUsage | undefined {
    return this.#nodes.get(nodeId)?.disk;
  }

  disks(nodeId: string): readonly Disk[] {
    return disksOf(this.#nodes.get(nodeId) ?? {});
  }
}
