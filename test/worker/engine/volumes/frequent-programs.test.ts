import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "ava";
import { runFrequent } from "../../../../src/worker/engine/volumes/frequent-programs.ts";
import { runToEnd } from "../../../../src/worker/engine/volumes/programs.ts";
import { until } from "../../../e2e/rig/shell.ts";
import { temporaryFolder } from "../../../node/state-backup/support.ts";
import { testNeeding } from "../../../support/requirements.ts";

const never = new AbortController().signal;

test("runFrequent: ends like runToEnd, but does not fork this process", async (t) => {
  for (const script of ["echo $LC_ALL", "echo a >&2; echo b >&2; exit 3", "kill -9 $$", "exit 127"])
    t.deepEqual(
      await runFrequent("sh", ["-c", script], never),
      await runToEnd("sh", ["-c", script], never),
    );
  t.like(await runFrequent("no-such-program", [], never), { status: 127 });
  t.not(Number((await runFrequent("sh", ["-c", "echo $PPID"], never)).printed), process.pid);
});

testNeeding("Linux")(
  "runFrequent: after an abort, it settles only once the program has ended",
  async (t) => {
    const mark = join(temporaryFolder(t), "mark");
    const controller = new AbortController();
    // The kill misses another session, as it does not end a program that waits for the disk.
    const script = 'echo started > "$0"; sleep 0.3; echo ended > "$0"';
    const running = runFrequent("setsid", ["--wait", "sh", "-c", script, mark], controller.signal);
    await until("the program runs", () => existsSync(mark));

    controller.abort(new Error("aborted"));

    await running.catch(() => undefined);
    t.is(readFileSync(mark, "utf8"), "ended\n");
  },
);
