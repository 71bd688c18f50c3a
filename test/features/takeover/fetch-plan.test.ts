import test from "ava";
import { NO_LEADER } from "../../../src/rpc/forward.ts";
import type { FakeResponse } from "../../cli/recorded-daemon.ts";
import { InstantClock, skein } from "../../cli/run-in-process.ts";

const COMMAND = ["handback", "host", "--plan"];
const PLAN = { Lines: ["the plan"], IsAllowed: true, Hosts: [] };
const ELECTION = { status: 503, reason: "noLeader", message: NO_LEADER } as const;
const REFUSED = {
  status: 503,
  reason: "unreachable",
  message: "Cannot reach 10.0.0.1:2377: connection refused; nothing listens there",
} as const;

/** The daemon sends the plan once `failureAt` returns nothing. */
async function runPlan(failureAt: (elapsedMs: number) => FakeResponse | undefined) {
  const clock = new InstantClock();
  const respond = (): FakeResponse => failureAt(clock.elapsedMs) ?? { json: PLAN };
  const outcome = await skein(COMMAND, { clock, routes: { "POST /swarm/switch/plan": respond } });
  return { ...outcome, elapsedMs: clock.elapsedMs };
}

test("fetchPlan: waits for a restarting manager, and prints each cause once", async (t) => {
  const { code, stdout, stderr } = await runPlan((ms) => [REFUSED, REFUSED, ELECTION][ms / 1000]);

  t.deepEqual([code, stdout], [0, "the plan\n"]);
  t.regex(stderr, /^Trying again after: .*nothing listens there\nTrying again after: .*leader/);
});

test("fetchPlan: gives up on an unreachable manager after 90 s", async (t) => {
  const { code, stderr, elapsedMs } = await runPlan(() => REFUSED);

  t.deepEqual([code, elapsedMs], [1, 90_000]);
  t.true(stderr.includes(`\nError response from daemon: ${REFUSED.message}`));
});

test("fetchPlan: does not repeat a request after any other error", async (t) => {
  const { code, elapsedMs } = await runPlan(() => ({
    status: 400,
    message: "No manager runs Skein yet",
  }));

  t.deepEqual([code, elapsedMs], [1, 0]);
});

test("fetchPlan: fails at once if this host's skeind does not run", async (t) => {
  const clock = new InstantClock();
  const { code, stderr } = await skein(COMMAND, { clock, host: "unix:///nonexistent/skein.sock" });

  t.deepEqual([code, clock.elapsedMs], [1, 0]);
  t.regex(stderr, /Is skeind running\?/);
});
