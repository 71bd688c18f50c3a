import test from "ava";
import { must } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import { SimCluster } from "../simulator/cluster.ts";

const LIMIT_MS = 30_000;

test("leader: an exception in a service's loop restarts only that loop", async (t) => {
  const cluster = await SimCluster.boot(1, { managers: 1, workers: 1 });
  const { sim, operator } = cluster;
  await sim.finish(operator.create("web", 2));
  await cluster.converge(LIMIT_MS);
  const messages: string[] = [];
  sim.logBook.onLine(({ message }) => messages.push(message));

  // The simulated clock fails the first timer of the loop that reconciles roles.
  const { clock } = must(cluster.machine("m1").process, "the manager runs");
  const after = clock.after.bind(clock);
  let passes = 0;
  clock.after = (ms, callback) => {
    const error = new OperationalError("internal", "no timer");
    if (error.stack?.includes("runRoleReconciliation") === true && ++passes === 1) throw error;
    return after(ms, callback);
  };
  await sim.runUntil(() => passes === 3, LIMIT_MS, "two passes after the failure");

  // A restarted dispatcher would also log the agents' new sessions.
  t.deepEqual(messages, ["control loop failed, restarting"]);
});
