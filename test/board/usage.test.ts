import test from "ava";
import { UsageHistory } from "../../src/manager/dispatcher/usage/usage-history.ts";
import { usageCalls } from "../../src/manager/dispatcher/usage/usage-calls.ts";
import { NodeRole, makeUsageTotal } from "../../src/model/generated/types.ts";
import { localChannel } from "../../src/node/manager/local-channel.ts";
import { UsageService } from "../../src/wire/generated/services.ts";
import { processCounters } from "../../src/worker/usage/counters.ts";
import { FROZEN_CLOCK, testStore } from "../manager/support/test-store.ts";
import { node, task } from "../support/build.ts";
import { testNeeding } from "../support/requirements.ts";
import { never } from "./scene.ts";

test("usage: sums by service, and ignores foreign, repeated, invalid and old figures", async (t) => {
  const { store } = testStore();
  await store.update((tx) => {
    for (const id of ["m", "w"]) tx.create("node", node(id));
    for (const id of ["m1", "w1", "w2"]) tx.create("task", task(id, { nodeId: id[0]! }));
  });
  let nowMs = 0;
  const routes = usageCalls({ store, clock: { ...FROZEN_CLOCK, monotonicMs: () => nowMs } });
  const report = async (nodeId: string, ...figures: [string, number][]) => {
    const channel = localChannel(routes, {
      nodeId,
      role: nodeId === "m" ? NodeRole.MANAGER : NodeRole.WORKER,
      organization: "",
    });
    const tasks = figures.map(([taskId, memory]) => ({ taskId, memory, cpus: 1 }));
    return (await channel.unary(UsageService.Report, { tasks }, { signal: never })).totals.find(
      ({ id }) => id === "s",
    );
  };

  t.is(await report("w", ["w1", 30], ["w1", 30], ["w2", NaN], ["m1", 999]), undefined);
  t.like(await report("m", ["m1", 10]), { tasks: 2, memory: 40, maxMemory: 30, cpus: 2 });
  nowMs = 200_000;
  t.like(await report("m", ["m1", 10]), { tasks: 1, memory: 10 });
});

test("UsageHistory: keeps two hours while services come and go", (t) => {
  const history = new UsageHistory();
  for (let minute = 0; minute < 200; minute++) {
    const others = minute % 3 === 0 ? [makeUsageTotal({ id: "a" })] : [];
    history.add(minute * 60_000, [makeUsageTotal({ id: "b", memory: minute }), ...others]);
  }

  t.deepEqual(
    history.samples("b").map(({ memory }) => memory),
    Array.from({ length: 120 }, (_, at) => 80 + at),
  );
});

testNeeding("Linux")("processCounters: reads the memory and CPU time of a process", async (t) => {
  const { user } = process.cpuUsage();
  const counters = await processCounters(process.pid);

  t.true(counters!.memory > process.memoryUsage.rss() / 2);
  t.true(counters!.cpuMs > user / 2000);
  t.is(await processCounters(0), undefined);
});
