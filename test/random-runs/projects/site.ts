import type { Task, TaskSpec } from "../../../src/model/generated/types.ts";
import { timestampMs } from "../../../src/model/time.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { fateByCommand, type Fate } from "../../simulator/fate.ts";

export type Defect = "crashes late" | "answers 500";

const PORT = 80;
const START_MS = 500;
/** After a script's `up` has ended, and within the trial. */
const CRASH_MS = 15_000;

/** Returns the command of a server that passes on the errors of `backends`. */
export function serverCommand(backends: readonly string[], defect?: Defect): readonly string[] {
  return ["server", defect ?? "works", ...backends];
}

export function defectOf({ container }: TaskSpec): Defect | undefined {
  const [program, defect] = container?.command ?? [];
  return program === "server" && defect !== "works" ? (defect as Defect) : undefined;
}

export function backendsOf({ container }: TaskSpec): readonly string[] {
  return container?.command[0] === "server" ? container.command.slice(2) : [];
}

/** Adds the command of `serverCommand` to the simulator's own. */
export function siteFate(cluster: SimCluster, task: Task): Fate {
  if (task.spec.container?.command[0] !== "server") return fateByCommand(task);
  const defect = defectOf(task.spec);
  const [project] = task.serviceAnnotations.name.split("_");
  const statuses = backendsOf(task.spec).map((key) => statusOf(cluster, `${project}_${key}`));
  const status = defect === "answers 500" ? 500 : Math.max(200, ...statuses);
  return {
    server: { port: PORT, afterMs: START_MS, status },
    ...(defect === "crashes late" && { runsMs: CRASH_MS, exitCode: 1 }),
  };
}

/** Returns the status of the service's newest container that listens, or 502. */
export function statusOf({ machines }: SimCluster, service: string): number {
  const answers = machines.flatMap(({ engine }) =>
    engine.answering
      .filter(({ task }) => task.serviceAnnotations.name === service)
      .flatMap(({ task }) => {
        const status = engine.statusOf(task.id, PORT);
        return status ? { status, createdMs: timestampMs(task.meta.createdAt) } : [];
      }),
  );
  return answers.sort((left, right) => right.createdMs - left.createdMs)[0]?.status ?? 502;
}
