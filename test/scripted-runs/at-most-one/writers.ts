import { assert } from "../../../src/base/assert.ts";
import {
  makeAnnotations,
  makeContainerSpec,
  makeReplicatedService,
  makeServiceSpec,
  makeTaskSpec,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { durationOf } from "../../../src/model/time.ts";
import type { SimCluster } from "../../simulator/cluster.ts";

/** This service never has more than one replica. */
export const SINGLE = "db";

export interface WriterOptions {
  readonly replicas?: number;
  readonly patience?: string;
  readonly graceMs?: number;
  readonly command?: readonly string[];
}

/** Returns an at-most-one service. By default, its tasks ignore the stop signal. */
export function writerSpec(name: string, options: WriterOptions = {}): ServiceSpec {
  const { replicas = 1, patience = "10s", graceMs = 10_000, command = ["stubborn"] } = options;
  const labels = { [LABELS.atMostOne.key]: "true", [LABELS.patience.key]: patience };
  const stopGracePeriod = durationOf(graceMs);
  return makeServiceSpec({
    annotations: makeAnnotations({ name, labels }),
    task: makeTaskSpec({
      container: makeContainerSpec({ image: "busybox", command, stopGracePeriod }),
    }),
    replicated: makeReplicatedService({ replicas }),
  });
}

export function withLabel(spec: ServiceSpec, key: string, value: string): ServiceSpec {
  const labels = { ...spec.annotations.labels, [key]: value };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

/**
 * Fails the run if a container starts, or its gate opens again, while one that it must follow runs on any
 * engine. Only a task of `standby: auto` may still run, on another host and behind a closed gate.
 */
export function watchWriters({ machines, sim }: SimCluster, areRivals = excludes): void {
  for (const { name: host, engine } of machines) {
    const overlapOf = (task: Task): string | undefined =>
      machines.flatMap(({ name, engine: { running, watchdog } }) =>
        running
          .map((container) => container.task)
          .filter((other) => (name !== host || other.id !== task.id) && areRivals(other, task))
          .filter((other) => name === host || mustStop(other) || !watchdog.gates.isClosed(other.id))
          .map((other) => `${task.id} while ${other.id} runs on ${name}`),
      )[0];
    const { onStart } = engine;
    engine.onStart = (task): void => {
      onStart(task);
      const overlap = overlapOf(task);
      assert(overlap === undefined, `${host} starts ${overlap}`);
    };
    engine.watchdog.gates.reopenListeners.push((task) => {
      const overlap = overlapOf(task);
      // The agent would catch an exception here.
      sim.schedule(0, () => assert(overlap === undefined, `${host} reopens ${overlap}`));
    });
  }
}

function mustStop({ serviceAnnotations: { labels } }: Task): boolean {
  return LABELS.standby.read(labels) !== "auto" || LABELS.atMostOne.read(labels);
}

function excludes(running: Task, starting: Task): boolean {
  const { name } = starting.serviceAnnotations;
  return (
    running.serviceAnnotations.name === name && (name === SINGLE || running.slot === starting.slot)
  );
}
