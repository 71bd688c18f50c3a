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
