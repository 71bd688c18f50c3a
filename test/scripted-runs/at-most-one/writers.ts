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

/** Fails the run if any engine starts a container while one that it must follow runs on any engine. */
export function watchWriters({ machines }: SimCluster, areRivals = excludes): void {
  for (const { name: host, engine } of machines) {
    const { onStart } = engine;
    engine.onStart = (task): void => {
      onStart(task);
      for (const machine of machines) {
        const rival = machine.engine.running.find((other) => areRivals(other.task, task));
        assert(!rival, `${host} starts ${task.id} while ${rival?.task.id} runs on ${machine.name}`);
      }
    };
  }
}

function excludes(running: Task, starting: Task): boolean {
  const { name } = starting.serviceAnnotations;
  return (
    running.serviceAnnotations.name === name && (name === SINGLE || running.slot === starting.slot)
  );
}
