import {
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeTask,
  makeTaskSpec,
} from "../../src/model/generated/types.ts";
import type { ContainerSpec, Task } from "../../src/model/generated/types.ts";
import { durationOf } from "../../src/model/time.ts";
import type { Engine } from "../../src/worker/engine/engine.ts";

/** Test programs, expressed as specs for the engine under test. */
export interface Programs {
  /** Runs until stopped, then exits with 0. */
  readonly endless: Partial<ContainerSpec>;
  /** Ignores its stop signal. */
  readonly ignoringStop: Partial<ContainerSpec>;
  /** Exits with `exitCode` after `ms`. */
  readonly exitingAfter: (ms: number, exitCode: number) => Partial<ContainerSpec>;
  /** Exits with the value of the environment variable EXIT_CODE. */
  readonly exitingFromEnv: Partial<ContainerSpec>;
  /** Prints "one" to stdout and "two" to stderr, then runs until stopped. */
  readonly printing: Partial<ContainerSpec>;
  readonly unstartable: Partial<ContainerSpec>;
}

const shell = (script: string): Partial<ContainerSpec> => ({ command: ["sh", "-c", script] });

/** For engines that run real programs. */
export const SHELL_PROGRAMS: Programs = {
  endless: shell("trap 'exit 0' TERM; while :; do sleep 0.05; done"),
  ignoringStop: shell("trap '' TERM; while :; do sleep 0.05; done"),
  exitingAfter: (ms, exitCode) => shell(`sleep ${ms / 1000}; exit ${exitCode}`),
  exitingFromEnv: shell('exit "$EXIT_CODE"'),
  printing: shell(
    "echo one; sleep 0.2; echo two >&2; exec 2>/dev/null; trap 'exit 0' TERM; while :; do sleep 0.05; done",
  ),
  unstartable: { command: ["/no/such/program"] },
};

export interface EngineUnderTest {
  /** Opens an engine client. Each call simulates a restart of the same daemon. */
  readonly open: () => Promise<Engine>;
  readonly programs: Programs;
  /** Fields added to every task's spec, such as the image. */
  readonly spec?: Partial<ContainerSpec>;
  /** Overrides real time in simulations. */
  readonly sleep?: (ms: number) => Promise<void>;
  /** Cleans up after one test. */
  readonly release?: () => Promise<void>;
}

function realSleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

const NEVER = new AbortController().signal;
let tasks = 0;

/** Builds an assigned task with a unique id. */
export function engineTask(spec: Partial<ContainerSpec>, fields: Partial<Task> = {}): Task {
  const id = `${process.pid.toString(36)}${(tasks++).toString(36)}`.padStart(25, "t");
  return makeTask({
    id,
    serviceId: "service0000000000000000id",
    slot: 1,
    nodeId: "node0000000000000000000id",
    serviceAnnotations: makeAnnotations({ name: "web" }),
    desiredState: TaskState.RUNNING,
    spec: makeTaskSpec({
      container: makeContainerSpec({ stopGracePeriod: durationOf(5000), ...spec }),
    }),
    ...fields,
  });
}

/** Tracks the engine clients and tasks of one test for cleanup. */
export class EngineFixture {
  readonly programs: Programs;
  readonly sleep: (ms: number) => Promise<void>;
  readonly #underTest: EngineUnderTest;
  readonly #engines: Engine[] = [];

  constructor(underTest: EngineUnderTest) {
    this.#underTest = underTest;
    this.programs = underTest.programs;
    this.sleep = underTest.sleep ?? realSleep;
  }

  async open(): Promise<Engine> {
    const engine = await this.#underTest.open();
    this.#engines.push(engine);
    return engine;
  }

  task(spec: Partial<ContainerSpec>): Task {
    return engineTask({ ...this.#underTest.spec, ...spec });
  }

  async run(engine: Engine, task: Task): Promise<void> {
    await engine.prepare(task, NEVER);
    await engine.start(task, NEVER);
  }

  async clear(): Promise<void> {
    const engine = await this.open();
    for (const { taskId } of await engine.list(NEVER)) await engine.remove(taskId, NEVER);
    for (const opened of this.#engines) await opened.close();
    await this.#underTest.release?.();
  }
}
