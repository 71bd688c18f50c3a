import test from "ava";
import { SimCluster } from "../simulator/cluster.ts";

/** Returns the timers per second of each idle manager, lowest first. */
async function wakeUpRates(managers: number): Promise<number[]> {
  const cluster = await SimCluster.boot(1, { managers, workers: 0 });
  await cluster.sim.finish(cluster.operator.create("web", 3));
  await cluster.converge(10_000);
  await cluster.sim.advance(2000);
  const clocks = cluster.machines.map(({ process }) => process!.clock);
  for (const clock of clocks) clock.wakeUps = 0;
  await cluster.sim.advance(30_000);
  return clocks.map(({ wakeUps }) => wakeUps / 30).sort((a, b) => a - b);
}

test.serial("idle cluster: a lone manager fires fewer than 12 timers a second", async (t) => {
  const rates = await wakeUpRates(1);
  t.true(rates[0]! < 12, String(rates));
});

test.serial(
  "idle cluster: followers fire fewer than 6 timers a second, the leader 23",
  async (t) => {
    const rates = await wakeUpRates(3);
    t.true(rates[1]! < 6 && rates[2]! < 23, String(rates));
  },
);
