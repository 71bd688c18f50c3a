import test from "ava";
import { ManualTimerClock, skein } from "../cli/run-in-process.ts";

test("top: a daemon that does not answer is reported as a timeout", async (t) => {
  const clock = new ManualTimerClock();
  const outcome = await skein(["top"], {
    clock,
    routes: {
      "GET /board/api/overview": () => {
        clock.fire();
        return { silent: true };
      },
    },
  });

  t.is(outcome.code, 1);
  t.regex(outcome.stderr, /No answer within \d+ ms/);
});
