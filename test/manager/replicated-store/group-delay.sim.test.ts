import test from "ava";
import { makeNode } from "../../../src/model/generated/types.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { testStore } from "../support/test-store.ts";

interface Outcome {
  readonly entryCount: number;
  /** Duration of each write, in the order of their ends. */
  readonly latenciesMs: readonly number[];
}

/** Runs closed-loop clients that start 0.1 ms apart. `writeCounts` has one element per client. */
async function runClients(
  writeCounts: readonly number[],
  { commitMs = 2, turnaroundMs = 0.5, divisible = false } = {},
): Promise<Outcome> {
  const sim = new Simulation(1);
  const { clock } = sim.process("m1");
  const { signal } = new AbortController();
  const { store, raft } = testStore({ clock });
  raft.commit = () => clock.sleep(commitMs, signal);
  const latenciesMs: number[] = [];
  const clients = writeCounts.map(async (count, client) => {
    await clock.sleep(client / 10, signal);
    for (let at = 0; at < count; at++) {
      const startMs = clock.monotonicMs();
      await store.update((tx) => tx.create("node", makeNode({ id: `${client}-${at}` })), {
        divisible,
      });
      latenciesMs.push(Math.round(clock.monotonicMs() - startMs));
      if (turnaroundMs > 0) await clock.sleep(turnaroundMs, signal);
    }
  });
  await sim.advance(10_000);
  await Promise.all(clients);
  return { entryCount: raft.entries.length, latenciesMs };
}

test.serial("GroupDelay: a single client waits only for its commit", async (t) => {
  t.deepEqual(await runClients([3]), { entryCount: 3, latenciesMs: [2, 2, 2] });
  t.like(await runClients([3], { turnaroundMs: 0 }), { latenciesMs: [2, 2, 2] });
});

test.serial("GroupDelay: clients that return too late are rarely delayed", async (t) => {
  for (const [clients, turnaroundMs] of [
    [2, 4.5],
    [4, 5],
    [8, 10],
  ] as const) {
    const { latenciesMs } = await runClients(Array<number>(clients).fill(300), { turnaroundMs });
    const meanMs = latenciesMs.reduce((sum, ms) => sum + ms) / latenciesMs.length;
    t.true(meanMs < 2.5, `${clients} clients waited ${meanMs} ms on average`);
  }
});

test.serial("GroupDelay: concurrent clients share one entry per round", async (t) => {
  const { entryCount } = await runClients([20, 20, 20, 20]);
  t.is(entryCount, 21, "the first client starts alone");
});

test.serial("GroupDelay: a client that stops delays the other once, by two commits", async (t) => {
  const { latenciesMs } = await runClients([1, 3]);
  t.deepEqual(latenciesMs, [2, 8, 2, 2]);
});

test.serial("GroupDelay: a slow commit causes a delay of at most 6 ms", async (t) => {
  const { latenciesMs } = await runClients([1, 1], { commitMs: 100 });
  t.deepEqual(latenciesMs, [100, 206]);
});

test.serial("GroupDelay: the transactions of the leader's loops cause no delay", async (t) => {
  const { latenciesMs } = await runClients([1, 1], { divisible: true });
  t.deepEqual(latenciesMs, [2, 4]);
});
