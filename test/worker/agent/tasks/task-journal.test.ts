import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import {
  makeContainerSpec,
  makeContainerSpec_PullOptions,
  makeTask,
  makeTaskSpec,
  type Task,
} from "../../../../src/model/generated/types.ts";
import type { Clock } from "../../../../src/system/clock.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { openLevelStorage } from "../../../../src/system/real/storage.ts";
import { TaskJournal } from "../../../../src/worker/agent/tasks/task-journal.ts";

const PASSWORD = "correct-horse";
const AUTH = "battery-staple";
function taskAt(index: number): Task {
  const pullOptions = makeContainerSpec_PullOptions({ registryAuth: AUTH });
  const container = makeContainerSpec({ env: [`PASSWORD=${PASSWORD}`], pullOptions });
  return makeTask({ id: `t${index}`, spec: makeTaskSpec({ container }) });
}

async function until(done: () => boolean): Promise<void> {
  while (!done()) await realClock.sleep(10, new AbortController().signal);
}

test("task journal: one compaction removes the values of all deleted tasks from the disk", async (t) => {
  const path = mkdtempSync(join(tmpdir(), "skein-journal-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  const holds = (text: string): boolean =>
    readdirSync(path).some((name) => readFileSync(join(path, name)).includes(text));
  const level = await openLevelStorage(path, { create: true, incompressible: true });
  let purges = 0;
  const purge = async (): Promise<void> => {
    await level.purge();
    purges++;
  };
  let endWait = (): void => undefined;
  const sleep: Clock["sleep"] = (_ms, signal) =>
    new Promise((resolve) => {
      endWait = resolve;
      if (signal.aborted) resolve();
      signal.addEventListener("abort", () => resolve(), { once: true });
    });
  const run = async (work: (journal: TaskJournal) => Promise<void>): Promise<void> => {
    const journal = new TaskJournal({ ...level, purge }, { ...realClock, sleep });
    const controller = new AbortController();
    const running = journal.run(controller.signal);
    await work(journal);
    controller.abort();
    await running;
  };
  const compacted = (count: number): Promise<void> =>
    until(() => {
      if (purges < count) endWait();
      return purges === count;
    });

  await run(async (journal) => {
    for (let index = 0; index < 100; index++) journal.put(taskAt(index));
    await until(() => holds(PASSWORD));
    t.false(holds(AUTH));
    for (let index = 0; index < 100; index++) {
      journal.remove(`t${index}`);
      await realClock.sleep(0, new AbortController().signal);
    }
  });
  // The first journal stopped before it could compact.
  t.is(purges, 0);
  t.true(holds(PASSWORD));
  await run(() => compacted(1));
  t.false(holds(PASSWORD));

  await run(async (journal) => {
    await compacted(2);
    journal.put(taskAt(1));
    await until(() => holds(PASSWORD));
    journal.remove("t1");
    await compacted(3);
  });
  t.false(holds(PASSWORD));
  await level.close();
});
