import { Readable } from "node:stream";
import test from "ava";
import { encodeActions } from "../../../src/manager/replicated-store/entry.ts";
import {
  FEATURES_IN_USE,
  featuresInUse,
  recordFeaturesInUse,
} from "../../../src/manager/replicated-store/features-in-use.ts";
import {
  makeInternalRaftRequest,
  makeNode,
  makeSnapshot,
  makeStoreAction,
  makeStoreSnapshot,
  makeTask,
  type Snapshot,
  type StoreAction,
} from "../../../src/model/generated/types.ts";
import { FEATURES, sinceLevel } from "../../../src/model/node/features.ts";
import { InternalRaftRequestCodec, SnapshotCodec } from "../../../src/wire/generated/codecs.ts";
import { testStore } from "../support/test-store.ts";

const MUST_UPGRADE = { message: /^Cannot decode .*: upgrade skeind on this node$/ };
/** An empty message in field 12, which is neither an action's target nor a snapshot's list. */
const NEW_KIND = Uint8Array.of((12 << 3) | 2, 0);

/** Returns an entry in which another caller's write precedes `action`. */
function entryWith(action: Partial<StoreAction>): Uint8Array {
  const other = makeStoreAction({ action: 1, node: makeNode({ id: "n1" }) });
  return InternalRaftRequestCodec.encode(
    makeInternalRaftRequest({ action: [other, makeStoreAction(action)] }),
  );
}

test("ReplicatedStore: an entry that cannot be decoded is neither applied nor skipped", (t) => {
  for (const entry of [
    entryWith({ action: 1, unknownFields: NEW_KIND }),
    entryWith({ action: 4 as StoreAction["action"], node: makeNode({ id: "n2" }) }),
    Uint8Array.of(0xff, 0xff),
  ]) {
    const { store, raft } = testStore();

    t.throws(() => raft.append(entry), MUST_UPGRADE);

    t.deepEqual([store.appliedIndex, store.nodeCount], [0, 0]);
  }
});

test("ReplicatedStore: entries that Docker or an earlier release can write do not stop it", (t) => {
  const { store, raft } = testStore();

  // A negative number in an unsigned field is read as nearly 2^64.
  raft.append(entryWith({ action: 1, task: makeTask({ id: "t1", slot: -1 }) }));
  raft.append(InternalRaftRequestCodec.encode(makeInternalRaftRequest({ id: 1n })));
  t.deepEqual([store.appliedIndex, store.nodeCount], [12, 0]);

  const object = makeNode({ id: "n1", unknownFields: Uint8Array.of(0xf8, 0x07, 1) });
  raft.append(encodeActions([{ action: "create", kind: "node", object }]));
  t.is(store.nodeCount, 1);
});

test("ReplicatedStore: a snapshot with an unknown kind, version or field type is not restored", async (t) => {
  const nodes = [makeNode({ id: "n1" })];
  const snapshots: readonly Partial<Snapshot>[] = [
    { store: makeStoreSnapshot({ nodes, unknownFields: NEW_KIND }) },
    { store: makeStoreSnapshot({ nodes }), version: 1 as Snapshot["version"] },
    { store: makeStoreSnapshot({ nodes: [makeNode({ unknownFields: Uint8Array.of(8, 1) })] }) },
  ];
  for (const snapshot of snapshots) {
    const { store } = testStore();
    const chunks = Readable.from([SnapshotCodec.encode(makeSnapshot(snapshot))]);

    await t.throwsAsync(store.restore(9, chunks), MUST_UPGRADE);

    t.deepEqual([store.appliedIndex, store.nodeCount], [0, 0]);
  }
});

test("ResourceKind: the extension is created once, before the first resource of its kind", async (t) => {
  const { store, followers, raft } = testStore({ followers: 1 });

  for (const label of ["a", "b"]) {
    await store.update((tx) => FEATURES_IN_USE.put(tx, "key", { labels: [label] }));
  }

  const actions = raft.entries.flatMap((entry) => InternalRaftRequestCodec.decode(entry).action);
  const kind = "skein.v1.FeaturesInUse";
  t.like(actions, [
    { action: 1, extension: { annotations: { name: kind } } },
    { action: 1, resource: { kind, payload: { typeUrl: `type.googleapis.com/${kind}` } } },
    { action: 2, resource: { kind } },
  ]);
  t.deepEqual(
    followers[0]?.view((tx) => FEATURES_IN_USE.get(tx, "key")?.labels),
    ["b"],
  );
});

test("recordFeaturesInUse: keeps the features of a newer release", async (t) => {
  const { store } = testStore();
  const labels = ["io.skein.newer", FEATURES.portAddresses.label];
  await store.update((tx) => FEATURES_IN_USE.put(tx, "cluster", { labels }));

  await store.update((tx) => recordFeaturesInUse(tx, []));

  t.deepEqual(store.view(featuresInUse), ["io.skein.newer"]);
});

test("recordFeaturesInUse: records a level once, with its release, until its last use", async (t) => {
  const { store } = testStore();

  await store.update((tx) => recordFeaturesInUse(tx, [sinceLevel(1, "a"), sinceLevel(1, "b")]));
  t.deepEqual(store.view(featuresInUse), ["protocol level 1 of skeind 0.5.0"]);

  await store.update((tx) => recordFeaturesInUse(tx, []));
  t.deepEqual(store.view(featuresInUse), []);
});
