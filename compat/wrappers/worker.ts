/** Defaults for arguments that released callers omit. */
import type { DockerEvents } from "../../src/worker/engine/docker/docker-events.ts";
import { mapArguments, withDefaults, renamed } from "../wrap.ts";
import type { TaskRunner } from "../../src/worker/agent/tasks/task-runner.ts";
import type { KnownManagers } from "../../src/worker/agent/known-managers.ts";
import type { TaskSet } from "../../src/worker/agent/tasks/task-set.ts";
import type { runAgent } from "../../src/worker/agent/agent.ts";
import type { checkNetwork } from "../../src/worker/network/network-check.ts";
import type { Repairs } from "../../src/worker/network/sync/repairs.ts";
import type { WireGuardSync } from "../../src/worker/network/sync/wireguard-sync.ts";

export function wrapDockerEvents(current: typeof DockerEvents): typeof DockerEvents {
  return mapArguments(current, (deps) => [
    withDefaults(deps, { onLost: () => undefined, onEvent: () => undefined }),
  ]);
}

export function wrapTaskRunner(current: typeof TaskRunner): typeof TaskRunner {
  return mapArguments(current, (deps, ...rest) => [
    withDefaults(deps, {
      checkStart: () => undefined,
      mayStart: () => true,
      reload: () => Promise.resolve(undefined),
      stopPermits: deps.permits,
      wait: (task, signal) => deps.engine.wait(task, signal),
    }),
    ...rest,
  ]);
}

export function wrapKnownManagersObserve(
  current: KnownManagers["observe"],
): KnownManagers["observe"] {
  return function observe(this: KnownManagers, address, outcome) {
    current.call(this, address, ["success", "well"].includes(outcome) ? "success" : "failure");
  };
}

/** A released task set starts the tasks that were assigned before the engine was changed. */
const ACCEPT_EARLIER = { check: () => undefined, onAssignments: () => undefined } as never;

export function wrapTaskSet(current: typeof TaskSet): typeof TaskSet {
  return mapArguments(current, (deps) => [
    withDefaults(renamed(deps, "held", "dependencies"), { earlier: ACCEPT_EARLIER }),
  ]);
}

export function wrapRunAgent(current: typeof runAgent): typeof runAgent {
  return mapArguments(current, (deps, signal) => [renamed(deps, "held", "dependencies"), signal]);
}

export function wrapAgentListeners(current: typeof runAgent): typeof runAgent {
  return mapArguments(current, (deps, signal) => [
    withDefaults(deps, {
      onTasksLoaded: () => undefined,
      onManagersLoaded: () => undefined,
      onStandalone: () => undefined,
    }),
    signal,
  ]);
}

export function wrapCheckNetwork(current: typeof checkNetwork): typeof checkNetwork {
  return mapArguments(current, (deps, ...rest) => [
    withDefaults(deps, { guard: { overlapOf: () => undefined }, excluded: new Set() }),
    ...rest,
  ]);
}

export function wrapRepairs(current: typeof Repairs): typeof Repairs {
  return mapArguments(current, (log = { warn: () => undefined } as never) => [log]);
}

/** Without a clock, a learned endpoint stays until its peer moves. */
export function wrapWireGuardSync(current: typeof WireGuardSync): typeof WireGuardSync {
  return mapArguments(current, (deps) => [
    withDefaults(deps, { clock: { wallMs: () => 0 } as never }),
  ]);
}
