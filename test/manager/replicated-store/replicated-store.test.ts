import test from "ava";
import { deepEqual } from "../../../src/base/object/deep-equal.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import { Prng } from "../../../src/base/prng.ts";
import { encodeActions } from "../../../src/manager/replicated-store/entry.ts";
import { ReplicatedStore } from "../../../src/manager/replicated-store/replicated-store.ts";
import type { Commit } from "../../../src/manager/store/store.ts";
import { decodeSnapshot } from "../../../src/manager/replicated-store/snapshot-reader.ts";
import {
  makeClusterSnapshot,
  makeNode,
  makeSnapshot,
  makeStoreSnapshot,
  makeTask,
  makeTaskSpec,
} from "../../../src/model/generated/types.ts";
import { makeContainerSpec } from "../../../src/model/generated/types.ts";
import { InternalRaftRequestCodec, SnapshotCodec } from "../../../src/wire/generated/codecs.ts";
import { SimEntropy } from "../../simulator/entropy.ts";
import { FROZEN_CLOCK, SILENT_LOG, testStore } from "../support/test-store.ts";

const nodeIds = (store: ReplicatedStore): readonly string[] =>
  store.view((tx) => tx.nodes.all().map(({ id }) => id));
const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("ReplicatedStore: a resolved transaction is visible on the leader and followers", async (t) => {
  const { store, followers } = testStore({ followers: 2 });

  const result = await store.update((tx) => {
    tx.create("node", makeNode({ id: "n1" }));
    return "done";
  });

  t.is(result, "done");
  for (const one of [store, ...followers]) t.deepEqual(nodeIds(one), ["n1"]);
});

test("ReplicatedStore: queued transactions commit in order in one entry", async (t) => {
  const { store, raft } = testStore();
  raft.hold = true;
  const first = store.update((tx) => tx.create("node", makeNode({ id: "n0" })));
  await settle();
  const order: number[] = [];
  const later = [1, 2, 3].map((at) =>
    store.update((tx) => tx.create("node", makeNode({ id: `n${at}` }))).then(() => order.push(at)),
  );
  await settle();
  t.is(raft.heldCount, 1);
  t.deepEqual(nodeIds(store), []);

  raft.hold = false;
  raft.release();
  await Promise.all([first, ...later]);

  t.is(raft.entries.length, 2);
  t.deepEqual(order, [1, 2, 3]);
  t.deepEqual(nodeIds(store), ["n0", "n1", "n2", "n3"]);
});

test("ReplicatedStore: a throwing transaction is rolled back without affecting its group", async (t) => {
  const { store, raft } = testStore();

  const outcomes = await Promise.allSettled([
    store.update((tx) => tx.create("node", makeNode({ id: "n1" }))),
    store.update((tx) => {
      tx.create("node", makeNode({ id: "n2" }));
      throw new Error("no");
    }),
    store.update((tx) => {
      t.is(tx.nodes.get("n2"), undefined);
      tx.create("node", makeNode({ id: "n3" }));
    }),
  ]);

  t.deepEqual(
    outcomes.map(({ status }) => status),
    ["fulfilled", "rejected", "fulfilled"],
  );
  t.deepEqual(nodeIds(store), ["n1", "n3"]);
  t.is(raft.entries.length, 1);
});

test("ReplicatedStore: a transaction without writes proposes no entry", async (t) => {
  const { store, raft } = testStore();

  t.is(await store.update((tx) => tx.nodes.size), 0);
  t.is(raft.entries.length, 0);
});

test("ReplicatedStore: a failed proposal rejects the whole group and changes nothing", async (t) => {
  const { store, raft } = testStore();
  raft.fail = new OperationalError("unavailable", "not the leader");

  const outcomes = await Promise.allSettled([
    store.update((tx) => tx.create("node", makeNode({ id: "n1" }))),
    store.update((tx) => tx.nodes.get("n1")?.id),
  ]);

  t.deepEqual(
    outcomes.map((outcome) => outcome.status === "rejected" && outcome.reason === raft.fail),
    [true, true],
  );
  t.deepEqual(nodeIds(store), []);
  raft.fail = undefined;
  await store.update((tx) => tx.create("node", makeNode({ id: "n1" })));
  t.deepEqual(nodeIds(store), ["n1"]);
});

test("ReplicatedStore: splits an oversized group and rejects an oversized transaction", async (t) => {
  const { store, raft } = testStore();
  const big = (id: string, bytes: number): ReturnType<typeof makeTask> =>
    makeTask({
      id,
      spec: makeTaskSpec({ container: makeContainerSpec({ image: "x".repeat(bytes) }) }),
    });

  const [, , refused] = await Promise.allSettled([
    store.update((tx) => tx.create("task", big("t1", 400_000))),
    store.update((tx) => tx.create("task", big("t2", 1_400_000))),
    store.update((tx) => tx.create("task", big("t3", 1_600_000))),
  ]);

  t.is(raft.entries.length, 2);
  t.true(raft.entries.every(({ length }) => length <= 1.5 * 1024 * 1024));
  t.is(
    refused.status === "rejected" && (refused.reason as OperationalError).code,
    "resourceExhausted",
  );
  t.is(
    store.view((tx) => tx.tasks.size),
    2,
  );
});

test("ReplicatedStore: entries use Swarm's wire format", async (t) => {
  const { store, raft } = testStore();
  await Promise.all([
    store.update((tx) => tx.create("node", makeNode({ id: "n1" }))),
    store.update((tx) => tx.create("task", makeTask({ id: "t1" }))),
  ]);

  const { id, action } = InternalRaftRequestCodec.decode(raft.entries[0]!);

  t.true(id > 0n);
  t.deepEqual(
    action.map((one) => [one.action, one.node?.id, one.task?.id]),
    [
      [1, "n1", undefined],
      [1, undefined, "t1"],
    ],
  );
  t.is(action[0]?.node?.meta?.version?.index, 0);
});

test("ReplicatedStore: an object's version is the previously applied index, and stale versions conflict", async (t) => {
  const { store } = testStore();
  await store.update((tx) => tx.create("node", makeNode({ id: "n1" })));
  const old = store.view((tx) => tx.nodes.get("n1")!);
  await store.update((tx) => tx.update("node", { ...old, role: 1 }));

  t.is(
    store.view((tx) => tx.nodes.get("n1")?.meta?.version?.index),
    11,
  );
  await t.throwsAsync(
    store.update((tx) => tx.update("node", old)),
    { message: "update out of sequence" },
  );
});

test("ReplicatedStore: listeners receive a commit before the update resolves", async (t) => {
  const { store } = testStore();
  const seen: string[] = [];
  const stop = store.onCommit(({ version, changes }: Commit) => {
    for (const { action, kind, object } of changes)
      seen.push(`${version} ${action} ${kind} ${object.id}`);
  });

  await store.update((tx) => tx.create("node", makeNode({ id: "n1" })));
  seen.push("resolved");
  stop();
  await store.update((tx) => tx.remove("node", "n1"));

  t.deepEqual(seen, ["11 create node n1", "resolved"]);
});

test("ReplicatedStore: every replica skips an invalid entry and applies later ones", async (t) => {
  const warnings: string[] = [];
  const log = { ...SILENT_LOG, warn: (message: string) => void warnings.push(message) };
  const { store, followers, raft } = testStore({ followers: 1, log });
  raft.append(
    encodeActions([
      { action: "create", kind: "node", object: makeNode({ id: "n1" }) },
      { action: "update", kind: "node", object: makeNode({ id: "n2" }) },
    ]),
  );
  raft.append(encodeActions([{ action: "remove", kind: "node", object: makeNode({ id: "n1" }) }]));
  t.is(warnings.length, 4);

  await store.update((tx) => tx.create("node", makeNode({ id: "n3" })));

  for (const one of [store, ...followers]) t.deepEqual(nodeIds(one), ["n3"]);
});

test("ReplicatedStore: a local entry is revalidated if another entry commits first", async (t) => {
  const { store, followers, raft } = testStore({ followers: 1 });
  raft.hold = true;
  const localUpdate = store.update((tx) => tx.create("node", makeNode({ id: "n1" })));
  await settle();
  raft.append(
    encodeActions([{ action: "create", kind: "node", object: makeNode({ id: "n1", role: 1 }) }]),
  );
  raft.release();

  await t.throwsAsync(localUpdate, { code: "aborted" });

  for (const one of [store, ...followers]) {
    t.is(
      one.view((tx) => tx.nodes.get("n1")?.role),
      1,
    );
  }
});

test("ReplicatedStore: a new leader rejects transactions until it has caught up", async (t) => {
  const { store, raft } = testStore();
  raft.leading = false;
  let ran = false;

  await t.throwsAsync(
    store.update(() => void (ran = true)),
    { code: "unavailable" },
  );

  t.false(ran);
  raft.leading = true;
  await store.update((tx) => tx.create("node", makeNode({ id: "n1" })));
});

test("ReplicatedStore: equal states produce equal snapshots, which restore state and membership", async (t) => {
  const { store, followers } = testStore({ followers: 1 });
  await store.update((tx) => {
    tx.create("node", makeNode({ id: "n2" }));
    tx.create("node", makeNode({ id: "n1" }));
  });
  const membership = {
    members: [{ raftId: 7n, nodeId: "n1", address: "10.0.0.1:2377" }],
    removed: [3n],
  };
  const data = [...store.snapshot(membership)];
  t.deepEqual([...(followers[0]?.snapshot(membership) ?? [])], data);

  const { store: other } = testStore();
  const restored = await other.restore(40, rechunk(data, 7));

  t.deepEqual(restored, membership);
  t.deepEqual(nodeIds(other), ["n1", "n2"]);
  t.is(other.appliedIndex, 40);
});

test("ReplicatedStore: a snapshot ignores later writes and decodes with any chunk size", async (t) => {
  const { store } = testStore();
  const many = Array.from({ length: 1200 }, (_, at) => `n${String(at).padStart(4, "0")}`);
  await store.update((tx) => {
    for (const id of many) tx.create("node", makeNode({ id }));
    tx.create("task", makeTask({ id: "t1" }));
  });

  const parts = store.snapshot({ members: [], removed: [7n] });
  await store.update((tx) => tx.remove("node", "n0000"));
  const chunks = [...parts];
  t.true(chunks.length >= 3);

  for (const size of [1, 5, 1000, 1 << 20]) {
    const { membership, store: decoded } = await decodeSnapshot(rechunk(chunks, size));
    t.deepEqual(membership?.removed, [7n]);
    t.deepEqual(
      decoded.nodes.map(({ id }) => id),
      many,
    );
    t.is(decoded.tasks[0]?.id, "t1");
  }
  const empty = testStore().store;
  const emptySnapshot = empty.snapshot({ members: [], removed: [] });
  t.deepEqual((await empty.restore(9, rechunk([...emptySnapshot], 3))).members, []);
});

test("ReplicatedStore: decodes Docker's snapshots, which have a single store field", async (t) => {
  const tasks = Array.from({ length: 50 }, (_, at) => makeTask({ id: `t${at}` }));
  const snapshot = makeSnapshot({
    membership: makeClusterSnapshot({ removed: [3n] }),
    store: makeStoreSnapshot({ tasks, nodes: [makeNode({ id: "n1" })] }),
  });
  const bytes = SnapshotCodec.encode(snapshot);
  for (const size of [1, 64, 1 << 20]) {
    const { membership, store } = await decodeSnapshot(rechunk([bytes], size));
    t.true(deepEqual(membership, snapshot.membership));
    t.true(deepEqual(store, snapshot.store));
  }
  for (const length of [bytes.length - 1, bytes.length - 30]) {
    await t.throwsAsync(decodeSnapshot(rechunk([bytes.subarray(0, length)], 64)), {
      message: /is damaged: it is truncated/,
    });
  }
});

/** Concatenates `parts` and splits them into chunks of `size` bytes. */
async function* rechunk(parts: readonly Uint8Array[], size: number): AsyncGenerator<Uint8Array> {
  const whole = Buffer.concat(parts);
  for (let at = 0; at < whole.length; at += size) yield whole.subarray(at, at + size);
}

test("ReplicatedStore: rejects transactions before it is connected to Raft", async (t) => {
  const entropy = new SimEntropy(new Prng(1));
  const store = new ReplicatedStore({ clock: FROZEN_CLOCK, log: SILENT_LOG, entropy });

  await t.throwsAsync(
    store.update((tx) => tx.create("node", makeNode({ id: "n1" }))),
    { code: "unavailable" },
  );
});

test("ReplicatedStore: queues and commits 20,000 transactions but rejects more", async (t) => {
  const { store, raft } = testStore();
  raft.hold = true;
  const first = store.update((tx) => tx.create("node", makeNode({ id: "first" })));
  await settle();
  let committed = 0;
  const waiting = Array.from({ length: 20_000 }, () =>
    store.update(() => undefined).then(() => committed++),
  );
  const error = await t.throwsAsync(store.update(() => undefined));
  t.regex(error.message, /^20000 transactions are already queued; try again later$/);

  raft.hold = false;
  raft.release();
  await Promise.all([first, ...waiting]);
  t.is(committed, 20_000);
  await t.notThrowsAsync(store.update(() => undefined));
});
