import test from "ava";
import { loadAddresses } from "../../../src/manager/leader/watch-addresses.ts";
import { LeadingOverlays } from "../../../src/manager/overlays/leading-overlays.ts";
import type { Store } from "../../../src/manager/store/store.ts";
import {
  TaskState,
  makeIPAMConfig,
  makeIPAMOptions,
  makeNetwork,
  makeNetworkAttachment,
  makeNode,
  makeTask,
  makeTaskStatus,
  type Task,
} from "../../../src/model/generated/types.ts";
import { ChangeFeed } from "../../../src/node/manager/change-feed.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { testStore } from "../support/test-store.ts";

const COUNT = 3000;
const ipam = makeIPAMOptions({ configs: [makeIPAMConfig({ subnet: "10.0.0.0/16" })] });
const network = makeNetwork({ id: "net", ipam });
const addressOf = (index: number): string => `10.0.${1 + (index >> 8)}.${index % 256}/16`;

function taskAt(index: number): Task {
  const networks = [makeNetworkAttachment({ network, addresses: [addressOf(index)] })];
  const status = makeTaskStatus({ state: TaskState.RUNNING });
  return makeTask({ id: `t${1000 + index}`, nodeId: "n1", networks, status });
}

async function filledStore(): Promise<Store> {
  const { store } = testStore();
  await store.update((tx) => {
    const attachments = [makeNetworkAttachment({ network, addresses: ["10.0.0.2/16"] })];
    tx.create("network", network);
    tx.create("node", makeNode({ id: "n1", attachments }));
    for (let at = 0; at < COUNT; at++) tx.create("task", taskAt(at));
  });
  return store;
}

/** Removes one task that the scan has passed and one that it has not, and adds a third. */
function changeTasks(store: Store): Promise<void> {
  return store.update((tx) => {
    for (const index of [0, COUNT - 1]) tx.remove("task", taskAt(index).id);
    tx.create("task", taskAt(COUNT));
  });
}

test("loadAddresses: includes the commits made during its scan", async (t) => {
  const store = await filledStore();

  const [{ allocator }] = await Promise.all([
    loadAddresses(store, realClock, new AbortController().signal),
    changeTasks(store),
  ]);

  const taken = [0, COUNT - 2, COUNT - 1, COUNT].filter((at) =>
    allocator.isTaken("net", addressOf(at)),
  );
  t.deepEqual(taken, [COUNT - 2, COUNT]);
});

test("LeadingOverlays: the first message waits for the scan and includes later commits", async (t) => {
  const store = await filledStore();
  const clock = { ...realClock, sleep: () => Promise.resolve() };
  const overlays = new LeadingOverlays({ store, clock }, () => undefined);
  await changeTasks(store);

  for await (const { endpoints } of overlays.watch("n1", new AbortController().signal)) {
    t.deepEqual(
      endpoints.map(({ taskId }) => taskId).sort(),
      store.view((tx) => tx.tasks.all().map(({ id }) => id)),
    );
    break;
  }
});

test("ChangeFeed: a new manager publishes no events for a large initial state", async (t) => {
  const { store } = testStore();
  const feed = new ChangeFeed();
  let count = 0;
  feed.listen(() => count++);
  feed.follow({ store, status: () => ({ leaderId: 1n, commitIndex: 0 }) });

  await store.update((tx) => {
    for (let at = 0; at < 6000; at++) tx.create("node", makeNode({ id: `n${at}` }));
  });
  await store.update((tx) => tx.remove("node", "n0"));

  t.is(count, 1);
});

test("loadAddresses: an abort ends the scan without returning an allocator", async (t) => {
  const leadership = new AbortController();
  const loading = loadAddresses(await filledStore(), realClock, leadership.signal);

  leadership.abort(new Error("deposed"));

  await t.throwsAsync(loading, { message: "deposed" });
});

test("LeadingOverlays: a leader deposed during the scan sends no incomplete state", async (t) => {
  const overlays = new LeadingOverlays(
    { store: await filledStore(), clock: realClock },
    () => undefined,
  );

  await overlays.run(AbortSignal.abort());

  t.true((await overlays.watch("n1", new AbortController().signal).next()).done);
});
