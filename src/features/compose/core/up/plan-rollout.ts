import { must } from "../../../../base/assert.ts";
import type { PendingChange } from "../../../../model/generated/types.ts";
import type { Dependency } from "../project/depends-on.ts";

export type Requirement = Omit<Dependency, "at">;

/** A service of the files, compared with the cluster. */
export interface ServiceFacts {
  readonly key: string;
  /** Only those that are deployed too. They form no cycle. */
  readonly dependencies: ReadonlyMap<string, Requirement>;
  /** Every update runs a job, but none runs a scheduled one. */
  readonly kind: "server" | "job" | "scheduled";
  /** "scaled" keeps its tasks. The last two have the wanted spec, but will not run without new ones. */
  readonly state: "absent" | "different" | "scaled" | "same" | "failed" | "exited";
  /** Changes in the same write that restarts the service. */
  readonly generation: string;
  /** Identifies the stored version together with the wanted spec. */
  readonly fingerprint: string;
  readonly isRecreated: boolean;
  readonly routes?: PendingChange["routes"];
  readonly pool?: PendingChange["pool"];
}

export interface Decision {
  readonly action: "keep" | "create" | "update" | "restart";
  /** Replace the tasks even if the spec does not require it. */
  readonly force: boolean;
  /** True if an earlier command has changed the service, but not seen it become ready. */
  readonly isUnverified: boolean;
  /** All direct and indirect dependencies. */
  readonly after: ReadonlySet<string>;
}

export interface RolloutPlan<T> {
  /** Dependencies come first. */
  readonly steps: readonly (T & Decision)[];
  /** Must be recorded before the first step, so that any later command can complete the plan. */
  readonly pending: readonly PendingChange[];
}

/** Decides what a deployment does to each service. `recorded` is left from unfinished ones. */
export function planRollout<T extends ServiceFacts>(
  services: readonly T[],
  recorded: readonly PendingChange[],
): RolloutPlan<T> {
  const ancestors = ancestorsOf(services);
  const pending = new Map(recorded.map((each) => [each.service, each]));
  const stale = staleServices([...ancestors.keys()], pending);
  const steps = [...ancestors].map(([service, after]) => {
    const { key, kind, state, generation, fingerprint } = service;
    const isOwed = stale.has(key) || pending.get(key)?.staleGeneration === generation;
    const isStale = isOwed && kind !== "scheduled" && state !== "absent";
    const action = state === "same" && isStale ? "restart" : ACTIONS[state];
    const force = action === "restart" || (isStale && kind === "server");
    const isUnverified = pending.has(key);
    if (action !== "keep")
      pending.set(key, {
        service: key,
        fingerprint,
        staleGeneration: isStale ? generation : "",
        routes: service.routes ?? [],
        ...(service.pool && { pool: service.pool }),
      });
    return { ...service, action, force, isUnverified, after };
  });
  return { steps, pending: [...pending.values()] };
}

const ACTIONS = {
  absent: "create",
  different: "update",
  scaled: "update",
  same: "keep",
  failed: "restart",
  exited: "restart",
} as const;

export function keepsTasks(state: ServiceFacts["state"]): boolean {
  return state === "same" || state === "scaled";
}

/** Returns the services that need new tasks whatever their specs. `ordered` has dependencies first. */
function staleServices(
  ordered: readonly ServiceFacts[],
  recorded: ReadonlyMap<string, PendingChange>,
): ReadonlySet<string> {
  const stale = new Set<string>();
  const changed = new Set<string>();
  for (const { key, kind, state, dependencies, isRecreated } of ordered) {
    const follows = [...dependencies].some(([other, { restart }]) => restart && changed.has(other));
    if ((isRecreated || follows) && kind !== "scheduled") stale.add(key);
    if (stale.has(key) || !keepsTasks(state)) changed.add(key);
  }
  // A job can read new migrations from a directory, which no spec shows. Such a run restarts nothing else.
  for (const { key, state, dependencies, fingerprint } of ordered.toReversed()) {
    if (!stale.has(key) && (keepsTasks(state) || state === "exited")) continue;
    const isResumed = recorded.get(key)?.fingerprint === fingerprint;
    for (const [job, { condition }] of dependencies) {
      if (condition === "service_completed_successfully" && !(isResumed && recorded.has(job)))
        stale.add(job);
    }
  }
  return stale;
}

/** Returns each service after its dependencies, with the keys of all direct and indirect ones. */
function ancestorsOf<T extends ServiceFacts>(services: readonly T[]): Map<T, ReadonlySet<string>> {
  const byKey = new Map(services.map((each) => [each.key, each]));
  const ancestors = new Map<T, ReadonlySet<string>>();
  const visit = (key: string): ReadonlySet<string> => {
    const service = must(byKey.get(key), "a dependency is deployed too");
    const found =
      ancestors.get(service) ??
      new Set([...service.dependencies.keys()].flatMap((other) => [other, ...visit(other)]));
    ancestors.set(service, found);
    return found;
  };
  for (const { key } of services) visit(key);
  return ancestors;
}
