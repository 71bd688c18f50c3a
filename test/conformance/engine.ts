import type { ExecutionContext } from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import {
  LogStream,
  makeLogSubscriptionOptions,
  type Task,
} from "../../src/model/generated/types.ts";
import { compareTimes } from "../../src/model/log-position.ts";
import { durationOf } from "../../src/model/time.ts";
import { isTemporary, type Engine, type LogLine } from "../../src/worker/engine/engine.ts";
import { EngineFixture, type EngineUnderTest } from "./engine-fixture.ts";

export type RegisterTest = (title: string, body: (t: ExecutionContext) => Promise<void>) => void;

const NEVER = new AbortController().signal;

/** Registers the tests that every `Engine` must pass. */
export function engineConformance(
  name: string,
  register: RegisterTest,
  underTest: () => Promise<EngineUnderTest>,
): void {
  const check = (
    behaviour: string,
    body: (t: ExecutionContext, fixture: EngineFixture) => Promise<void>,
  ): void => {
    register(`${name} engine: ${behaviour}`, async (t) => {
      const fixture = new EngineFixture(await underTest());
      try {
        await body(t, fixture);
      } finally {
        await fixture.clear();
      }
    });
  };

  check("describes the node", async (t, fixture) => {
    const engine = await fixture.open();

    const { hostname, platform, resources, engine: software } = await engine.describe(NEVER);

    t.not(hostname, "");
    t.not(platform?.os, undefined);
    t.not(platform?.architecture, undefined);
    t.true((resources?.nanoCpus ?? 0) >= 1e9);
    t.true((resources?.memoryBytes ?? 0) > 0);
    t.not(software?.engineVersion ?? "", "");
  });

  check("runs a task to completion", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.exitingAfter(3000, 0));

    t.is(await engine.inspect(task, NEVER), undefined);
    await engine.prepare(task, NEVER);
    t.deepEqual(await engine.list(NEVER), [{ taskId: task.id, running: false }]);
    await engine.start(task, NEVER);
    const running = await engine.inspect(task, NEVER);
    const exit = await engine.wait(task, NEVER);
    const ended = await engine.inspect(task, NEVER);

    t.true((running?.container.pid ?? 0) > 0);
    t.deepEqual(exit, { exitCode: 0 });
    t.not(running?.container.containerId ?? "", "");
    t.is(ended?.container.containerId, running?.container.containerId);
    t.deepEqual([ended?.container.pid, ended?.container.exitCode], [0, 0]);
  });

  check("reports the exit code of a failed task", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.exitingAfter(300, 3));

    await fixture.run(engine, task);

    t.deepEqual(await engine.wait(task, NEVER), {
      exitCode: 3,
      error: "task: non-zero exit (3)",
    });
    t.is((await engine.inspect(task, NEVER))?.container.exitCode, 3);
  });

  check("wait returns the exit status both before and after the exit", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.exitingAfter(300, 0));

    await fixture.run(engine, task);
    const early = engine.wait(task, NEVER);
    await engine.wait(task, NEVER);
    await engine.wait(task, NEVER);

    t.deepEqual(await early, { exitCode: 0 });
  });

  check("passes environment variables to a task", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task({ ...fixture.programs.exitingFromEnv, env: ["EXIT_CODE=7"] });

    await fixture.run(engine, task); // The task may exit before it is ever observed running.

    t.is((await engine.wait(task, NEVER)).exitCode, 7);
  });

  check("stops a task with its stop signal within the grace period", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.endless);
    await fixture.run(engine, task);

    await engine.shutDown(task, NEVER);

    t.deepEqual(await engine.wait(task, NEVER), { exitCode: 0 });
    t.deepEqual(await engine.list(NEVER), [{ taskId: task.id, running: false }]);
  });

  check("kills a task that does not stop in time", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task({
      ...fixture.programs.ignoringStop,
      stopGracePeriod: durationOf(1000),
    });
    await fixture.run(engine, task);

    await engine.shutDown(task, NEVER);

    t.deepEqual(await engine.wait(task, NEVER), {
      exitCode: 137,
      error: "task: non-zero exit (137)",
    });
  });

  check("prepare, start, shutDown and remove are idempotent", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.endless);

    await engine.prepare(task, NEVER);
    await engine.prepare(task, NEVER);
    await engine.start(task, NEVER);
    const first = await engine.inspect(task, NEVER);
    await engine.prepare(task, NEVER);
    await engine.start(task, NEVER);

    t.deepEqual(await engine.inspect(task, NEVER), first);
    t.is((await engine.list(NEVER)).length, 1);

    await engine.shutDown(task, NEVER);
    await engine.shutDown(task, NEVER);
    await engine.remove(task.id, NEVER);
    await engine.remove(task.id, NEVER);
    t.deepEqual(await engine.list(NEVER), []);
  });

  check("shutDown and remove succeed for a missing or unstarted task", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.endless);

    await t.notThrowsAsync(engine.shutDown(task, NEVER));
    await t.notThrowsAsync(engine.remove(task.id, NEVER));
    await engine.prepare(task, NEVER);
    await t.notThrowsAsync(engine.shutDown(task, NEVER));
    await engine.remove(task.id, NEVER);

    t.is(await engine.inspect(task, NEVER), undefined);
  });

  check("never starts a task a second time", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.exitingAfter(300, 0));
    await fixture.run(engine, task);
    await engine.wait(task, NEVER);

    await engine.start(task, NEVER);

    t.deepEqual(await engine.list(NEVER), [{ taskId: task.id, running: false }]);
  });

  check("removes a running task", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.endless);
    await fixture.run(engine, task);

    await engine.remove(task.id, NEVER);

    t.deepEqual(await engine.list(NEVER), []);
    t.is(await engine.inspect(task, NEVER), undefined);
  });

  check("finds its tasks again after a restart of the daemon", async (t, fixture) => {
    const before = await fixture.open();
    const running = fixture.task(fixture.programs.endless);
    const prepared = fixture.task(fixture.programs.endless);
    await fixture.run(before, running);
    await before.prepare(prepared, NEVER);
    const status = await before.inspect(running, NEVER);
    await before.close();

    const after = await fixture.open();

    const listed = (await after.list(NEVER)).map(({ taskId, running }) => `${taskId} ${running}`);
    t.deepEqual(listed.sort(), [`${running.id} true`, `${prepared.id} false`].sort());
    t.deepEqual(await after.inspect(running, NEVER), status);
    await after.start(running, NEVER);
    await after.shutDown(running, NEVER);
    t.deepEqual(await after.wait(running, NEVER), { exitCode: 0 });
  });

  check(
    "reports the exit code of a task that exited while the daemon was down",
    async (t, fixture) => {
      const before = await fixture.open();
      const task = fixture.task(fixture.programs.exitingAfter(300, 4));
      await fixture.run(before, task);
      await before.close();
      await fixture.sleep(600);

      const after = await fixture.open();

      t.is((await after.wait(task, NEVER)).exitCode, 4);
    },
  );

  check("aborting a wait leaves the task running", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.endless);
    await fixture.run(engine, task);
    const controller = new AbortController();

    const waiting = engine.wait(task, controller.signal);
    controller.abort(new OperationalError("cancelled", "Enough"));

    await t.throwsAsync(waiting, { message: "Enough" });
    t.deepEqual(await engine.list(NEVER), [{ taskId: task.id, running: true }]);
  });

  check("logs returns existing output and follows new output", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.printing);
    const { signal, abort } = cancellation();
    const follow = makeLogSubscriptionOptions({ follow: true });
    const following = linesOf(engine.logs(task, follow, signal)); // No container exists yet.
    await fixture.run(engine, task);
    await untilPrinted(fixture, engine, task);
    const all = await linesOf(engine.logs(task, makeLogSubscriptionOptions(), signal));

    t.deepEqual(all, ["1 one\n", "2 two\n"]);
    t.deepEqual(
      await linesOf(engine.logs(task, makeLogSubscriptionOptions({ tail: -2 }), signal)),
      ["2 two\n"],
    );
    const errors = makeLogSubscriptionOptions({ streams: [LogStream.LOG_STREAM_STDERR] });
    t.deepEqual(await linesOf(engine.logs(task, errors, signal)), ["2 two\n"]);
    await engine.shutDown(task, NEVER);
    t.deepEqual(await following, all); // The stream ends with the task.
    t.deepEqual(await linesOf(engine.logs(task, follow, signal)), all);
    abort();
  });

  check("logs filters by a since timestamp taken from an earlier read", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.printing);
    await fixture.run(engine, task);
    await untilPrinted(fixture, engine, task);
    const all = [];
    for await (const line of engine.logs(task, makeLogSubscriptionOptions(), NEVER)) all.push(line);
    const since = all.at(-1)?.timestamp;
    const last = [];
    const options = makeLogSubscriptionOptions({ since });
    for await (const line of engine.logs(task, options, NEVER)) last.push(line);

    t.is(all.length, 2);
    // Both lines may have the same timestamp.
    const isFrom = ({ timestamp }: LogLine): boolean =>
      since !== undefined && compareTimes(timestamp, since) >= 0;
    t.deepEqual(last, all.filter(isFrom));
  });

  check("aborting a log stream leaves the task running", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.printing);
    await fixture.run(engine, task);
    const { signal, abort } = cancellation();
    const follow = makeLogSubscriptionOptions({ follow: true });
    const following = linesOf(engine.logs(task, follow, signal));
    await fixture.sleep(100);
    abort();

    await t.throwsAsync(following, { message: "Enough" });
    t.deepEqual(await engine.list(NEVER), [{ taskId: task.id, running: true }]);
  });

  check("an unstartable task fails with a permanent error", async (t, fixture) => {
    const engine = await fixture.open();
    const task = fixture.task(fixture.programs.unstartable);

    await engine.prepare(task, NEVER);
    const error = await t.throwsAsync(engine.start(task, NEVER));

    t.false(isTemporary(error));
  });

  check("runs several tasks concurrently", async (t, fixture) => {
    const engine = await fixture.open();
    const codes = [0, 1, 2, 3, 4, 5];
    const many = codes.map((code) => fixture.task(fixture.programs.exitingAfter(500, code)));

    const exits = await Promise.all(
      many.map(async (task) => {
        await fixture.run(engine, task);
        return engine.wait(task, NEVER);
      }),
    );

    t.deepEqual(
      exits.map(({ exitCode }) => exitCode),
      codes,
    );
  });
}

function cancellation(): { readonly signal: AbortSignal; readonly abort: () => void } {
  const controller = new AbortController();
  const abort = (): void => controller.abort(new OperationalError("cancelled", "Enough"));
  return { signal: controller.signal, abort };
}

/** Waits for both lines of the program `printing`. */
async function untilPrinted(fixture: EngineFixture, engine: Engine, task: Task): Promise<void> {
  for (let turn = 0; turn < 600; turn++) {
    if ((await linesOf(engine.logs(task, makeLogSubscriptionOptions(), NEVER))).length >= 2) return;
    await fixture.sleep(100);
  }
}

async function linesOf(logs: AsyncIterable<LogLine>): Promise<string[]> {
  const lines: string[] = [];
  for await (const { stream, data } of logs) {
    lines.push(`${stream} ${new TextDecoder().decode(data)}`);
  }
  return lines;
}
