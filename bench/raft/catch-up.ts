import { performance } from "node:perf_hooks";
import { RaftProcesses, SIZE, type ClusterOptions } from "./cluster.ts";
import { sleep } from "./load.ts";

type Print = (text: string) => void;

export interface CatchUp {
  readonly how: "log" | "snapshot";
  readonly tookMs: number;
  /** Throughput with two members, while the third catches up, and with all three up to date. */
  readonly beforePerSecond: number;
  readonly meanwhilePerSecond: number;
  readonly afterPerSecond: number;
  /** Throughput during catch-up as a fraction of the throughput afterwards. */
  readonly kept: number;
}

const IN_FLIGHT = 128;
const BEHIND = 100_000;
const BASELINE_MS = 4000;

const CASES: Readonly<Record<CatchUp["how"], ClusterOptions>> = {
  log: {
    limits: {
      snapshotInterval: 10_000_000,
      snapshotBytes: 2 ** 40,
      keptEntries: 10_000_000,
      keptBytes: 2 ** 40,
    },
  },
  snapshot: { tasks: 100_000 },
};

/** Restarts a follower that is 100,000 entries behind while the leader is under load. */
export async function measureCatchUp(how: CatchUp["how"], print: Print): Promise<CatchUp> {
  const cluster = await RaftProcesses.form(CASES[how]);
  try {
    const leader = cluster.child(await cluster.leader());
    const follower = (await cluster.leader()) === SIZE - 1 ? 0 : SIZE - 1;
    await cluster.child(follower).kill();
    await leader.call("propose", { count: BEHIND, inFlight: 512 });
    const prepared = cluster.prepare(); // Spawn early: process startup takes longer than catching up.
    await sleep(1500);

    const startMs = performance.now();
    const driving = leader.call("drive", { inFlight: IN_FLIGHT });
    await sleep(BASELINE_MS);
    const restartMs = performance.now() - startMs;
    const { appliedIndex: targetIndex } = await leader.call("status", undefined);
    await cluster.begin(follower, prepared, "restart");
    for (;;) {
      const { appliedIndex } = await prepared.call("status", undefined);
      if (appliedIndex >= targetIndex) break;
      await sleep(20);
    }
    const doneMs = performance.now() - startMs;
    await sleep(BASELINE_MS);
    await leader.call("stopDriving", undefined);
    const perTenth = await driving;
    const rate = (fromMs: number, untilMs: number): number =>
      perSecond(perTenth.slice(Math.ceil(fromMs / 100), Math.ceil(untilMs / 100)));
    const during = rate(restartMs, doneMs);
    const after = rate(doneMs + 500, doneMs + BASELINE_MS);
    const result: CatchUp = {
      how,
      tookMs: Math.round(doneMs - restartMs),
      beforePerSecond: rate(1000, restartMs),
      meanwhilePerSecond: during,
      afterPerSecond: after,
      kept: Math.round((during / after) * 100) / 100,
    };
    print(`catch-up ${JSON.stringify(result)}`);
    return result;
  } finally {
    await cluster.end();
  }
}

function perSecond(tenths: readonly number[]): number {
  const sum = tenths.reduce((all, count) => all + count, 0);
  return Math.round((10 * sum) / Math.max(1, tenths.length));
}
