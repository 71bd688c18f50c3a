import test from "ava";
import { task } from "../cli/cluster.ts";
import { ManualTimerClock, skein } from "../cli/run-in-process.ts";

test("explain: prints the explanation even if the logs never arrive", async (t) => {
  const clock = new ManualTimerClock();
  const outcome = await skein(["explain", "web"], {
    clock,
    routes: {
      "GET /skein/explain/web": { json: { Kind: "service", ID: "s1", Name: "web", Sentences: [] } },
      "GET /tasks": { json: [task(1, "failed", { ID: "t1" })] },
      "GET /tasks/t1/logs": () => {
        clock.fire();
        return { silent: true };
      },
    },
  });

  t.like(outcome, { code: 0, stdout: "service web (s1)\n" });
  t.is(outcome.daemon.calls.at(-1), "GET /tasks/t1/logs");
});
