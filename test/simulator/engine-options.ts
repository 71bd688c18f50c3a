import type { Task } from "../../src/model/generated/types.ts";

/** Maximum latencies of the engine, and the resources and labels that it reports. */
export interface EngineOptions {
  readonly answerMs: number;
  readonly prepareMs: number;
  readonly startMs: number;
  readonly stopMs: number;
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly networkDrivers?: readonly string[];
  /** CPU usage of a running task. Without it, the node reports no load. */
  readonly cpusOf?: (task: Task) => number;
}

export const ENGINE_DEFAULTS: EngineOptions = {
  answerMs: 2,
  prepareMs: 50,
  startMs: 100,
  stopMs: 200,
  nanoCpus: 4e9,
  memoryBytes: 8 * 2 ** 30,
  labels: {},
};
