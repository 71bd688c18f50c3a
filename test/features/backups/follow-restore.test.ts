import test from "ava";
import { restoreProgress } from "../../../src/api/json/restore-json.ts";
import { makeRestoreProgress } from "../../../src/model/generated/types.ts";
import { skein } from "../../cli/run-in-process.ts";

test("volume restore: a change of leader during a rewind says that it may continue", async (t) => {
  const text = [
    restoreProgress.write(makeRestoreProgress({ step: "switching", name: "db", isPoint: true })),
    { Error: "the leader has changed: try again" },
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("");
  const routes = { "POST /skein/backups/restore": { text } };

  const { code, stderr } = await skein("volume restore db --at 5s --yes".split(" "), { routes });

  t.is(code, 1);
  t.regex(stderr, /the leader has changed.*\nThe rewind may continue in the background/);
});

test("volume restore: says how it read --at, and warns a script of a future time", async (t) => {
  const text = `${JSON.stringify(restoreProgress.write(makeRestoreProgress({ step: "done" })))}\n`;
  const routes = { "POST /skein/backups/restore": { text } };
  for (const [at, reading] of Object.entries({
    "2020-01-02 14:02 +01": /^--at .* means 2020-01-02 13:02:00 UTC.* ago\n$/,
    today: /^--at "today" means /,
    "2999-01-01": /^WARNING: .* in the future/,
  })) {
    const { code, stderr } = await skein(["volume", "restore", "db", "--at", at], { routes });
    t.is(code, 0);
    t.regex(stderr, reading);
  }
});
