import { describeLoad, underLoad } from "../test/e2e/proxy/load.ts";
import { ProxyScene } from "../test/e2e/proxy/scene.ts";
import { median } from "./swarm/statistics.ts";

const HOST = "shop.example.org";
/** They take about as long as one replacement. */
const RELOADS_PER_ROUND = 4;

/** Compares the failed requests during reloads and during replacements, in turns on the same three hosts. */
export async function benchProxyChanges(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  await using scene = await ProxyScene.up(3, 1);
  await scene.createApp("web", `--network shop --route ${HOST}`);
  await scene.untilServed("web", HOST);
  await scene.untilSettled();
  const timesMs: number[] = [];
  const changes = {
    async reload() {
      for (let count = 0; count < RELOADS_PER_ROUND; count++)
        timesMs.push(Math.round(await scene.changeRoute("web", HOST, timesMs.length)));
      await scene.untilSettled();
    },
    async replacement() {
      const old = await scene.containers();
      await scene.skein("service update --detach --force skein-proxy");
      await scene.untilReplaced("skein-proxy", old);
    },
  };
  const totals = { reload: { requests: 0, failed: 0 }, replacement: { requests: 0, failed: 0 } };
  for (let round = 1; round <= rounds; round++) {
    for (const side of ["reload", "replacement"] as const) {
      const load = await underLoad(scene.targets(HOST), () => changes[side]());
      print(`${side}, round ${round}: ${describeLoad(load)}`);
      totals[side].requests += Object.values(load.counts).reduce((sum, each) => sum + each);
      totals[side].failed += load.failures.length;
    }
  }
  return { ...totals, servedEverywhereMs: { median: median(timesMs), max: Math.max(...timesMs) } };
}
