// Load: alone. It needs every core.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import test from "ava";
import { MAX_CLUSTER_TASKS, MAX_UNASSIGNED_TASKS } from "../../../src/model/task/task-limits.ts";
import { call, init, start, type Skeind } from "../../node/skeind.ts";
import { until } from "../rig/shell.ts";

/** The heap size that docs/reference/limits.md promises to be sufficient. */
const HEAP_LIMIT = "export NODE_OPTIONS=--max-old-space-size=1024; ";
/** Each poll reads all tasks of a service, so frequent polls would slow the leader down. */
const POLL_MS = 500;
const NAMES = Array.from(
  { length: MAX_CLUSTER_TASKS / MAX_UNASSIGNED_TASKS },
  (_, index) => `s${index}`,
);

test("task limits: a manager with a 1 GiB heap holds the maximum number of tasks across a crash", async (t) => {
  const state = mkdtempSync(join(tmpdir(), "skein-maximum-"));
  t.teardown(() => rmSync(state, { recursive: true, force: true, maxRetries: 5 }));
  const first = start(t, state, HEAP_LIMIT);
  await init(first);
  for (const name of NAMES) {
    t.is(await createPendingService(first, name, MAX_UNASSIGNED_TASKS), 201);
    await untilLastTaskExists(first, name);
  }
  t.is(await createPendingService(first, "extra", 1), 400);

  first.process.kill("SIGKILL");
  await first.exitCode;
  const second = start(t, state, HEAP_LIMIT);
  await untilLastTaskExists(second, NAMES.at(-1)!);

  t.is((await call(second, "DELETE", "/services/s0"))?.status, 200);
  t.is(await createPendingService(second, "extra", 1), 201);
});

/** No node matches the constraint, so no process is started. Returns the HTTP status. */
async function createPendingService(
  skeind: Skeind,
  name: string,
  replicas: number,
): Promise<number | undefined> {
  const response = await call(skeind, "POST", "/services/create", {
    Name: name,
    TaskTemplate: {
      ContainerSpec: { Image: "busybox" },
      Placement: { Constraints: ["node.hostname==missing"] },
    },
    Mode: { Replicated: { Replicas: replicas } },
  });
  return response?.status;
}

/** Slots are filled in ascending order. */
async function untilLastTaskExists(skeind: Skeind, name: string): Promise<void> {
  const path = `/skein/explain/${name}.${MAX_UNASSIGNED_TASKS}`;
  const exists = async (): Promise<boolean> => {
    await setTimeout(POLL_MS);
    return (await call(skeind, "GET", path))?.status === 200;
  };
  await until(`${name} has all its tasks`, exists, { withinMs: 180_000 });
}
