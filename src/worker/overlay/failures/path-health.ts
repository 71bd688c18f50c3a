import type { Symptom } from "../../../model/node/symptoms.ts";
import type { PathSample } from "./path-sample.ts";
import { PathState, type PathProbe } from "./path-state.ts";
import { pathKey, type Path } from "./paths.ts";

/** A round probes one of this many healthy paths, up to `MAX_ROUTINE_PATHS`. */
const ROUTINE_CYCLE = 6;
export const MAX_ROUTINE_PATHS = 3;
export const MAX_URGENT_PATHS = 16;
/** Further paths that are measured at the first doubt, to see whether this node is at fault. */
const COMPARED_PATHS = 4;
/** Reports outlast an election. After a longer cut, they would accuse a node that has just returned. */
const ELECTION_ROUNDS = 4;

/** Chooses the paths to probe in each round, and concludes from their histories. */
export class PathHealth {
  /** Ordered from least to most recently probed. */
  readonly #states = new Map<string, PathState>();
  #roundsWithoutLeader = 0;

  setPaths(paths: readonly Path[]): void {
    const keys = new Set(paths.map(pathKey));
    for (const key of this.#states.keys()) if (!keys.has(key)) this.#states.delete(key);
    for (const path of paths) {
      const key = pathKey(path);
      this.#states.set(key, this.#states.get(key)?.withPath(path) ?? new PathState(path));
    }
  }

  nextRound(hasLeader: boolean): readonly PathProbe[] {
    const states = [...this.#states.values()];
    this.#roundsWithoutLeader = hasLeader ? 0 : this.#roundsWithoutLeader + 1;
    for (const state of states)
      if (this.#roundsWithoutLeader > (state.isConfirmed ? ELECTION_ROUNDS : 0)) state.retract();
    const routineCount = Math.min(MAX_ROUTINE_PATHS, Math.ceil(states.length / ROUTINE_CYCLE));
    return [
      ...states.filter((each) => each.isUrgent).slice(0, MAX_URGENT_PATHS),
      ...states.filter((each) => !each.isUrgent).slice(0, routineCount),
    ].map((each) => each.nextProbe());
  }

  record(path: Path, sample: PathSample): void {
    const key = pathKey(path);
    const state = this.#states.get(key);
    // The probes of a down peer differ, and ask another question.
    if (state?.path.isDown !== path.isDown) return;
    const wasUrgent = state.isUrgent;
    state.record(path, sample);
    this.#states.delete(key);
    if (!wasUrgent && state.isUrgent) {
      const others = [...this.#states.values()].filter((each) => !each.path.isDown);
      if (!others.some((each) => each.isUrgent))
        for (const each of others.slice(0, COMPARED_PATHS)) each.inspect();
    }
    this.#states.set(key, state);
  }

  /** The paths whose peers get no new connections while other tasks serve. */
  avoided(): readonly Path[] {
    return [...this.#states.values()].filter((each) => each.isAvoided).map(({ path }) => path);
  }

  /** The nodes that have long been silent on every path. */
  lost(): ReadonlySet<string> {
    const lost = new Set<string>();
    for (const { isLost, path } of this.#states.values()) if (isLost) lost.add(path.nodeId);
    for (const { isSilent, path } of this.#states.values()) if (!isSilent) lost.delete(path.nodeId);
    return lost;
  }

  symptoms(): readonly Symptom[] {
    const cutOff = [...this.#states.values()].filter((each) => each.isCutOff);
    if (cutOff.length === 0) return this.#faults();
    const peerIds = cutOff.map(({ path }) => path.nodeId).sort();
    return [...this.#faults(), { kind: "cutOff", subject: "", detail: "", peerIds }];
  }

  /**
   * Once one fault is confirmed, the likely ones are reported with it. Otherwise a node that reaches
   * no peer would first seem to have lost only one, which might have to yield.
   */
  #faults(): readonly Symptom[] {
    const states = [...this.#states.values()];
    const confirmed = states.filter((each) => each.isConfirmed);
    if (confirmed.length === 0) return [];
    const faults = states.flatMap(({ fault, path }) =>
      fault && confirmed.some((each) => each.fault === fault && each.path.port === path.port)
        ? { kind: fault, subject: `UDP ${path.port}`, nodeId: path.nodeId }
        : [],
    );
    return [...Map.groupBy(faults, ({ kind, subject }) => `${kind} ${subject}`)]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([, alike]) => {
        const peerIds = alike.map(({ nodeId }) => nodeId).sort();
        return alike
          .slice(0, 1)
          .map(({ kind, subject }) => ({ kind, subject, detail: "", peerIds }));
      });
  }
}
