import test from "ava";
import { encodeActions } from "../../../src/manager/replicated-store/entry.ts";
import type { WriteTx } from "../../../src/manager/store/store.ts";
import {
  makeContainerSpec,
  makeNode,
  makeTask,
  makeTaskSpec,
} from "../../../src/model/generated/types.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { TurnCounter } from "../../support/turn-counter.ts";
import { testStore } from "../support/test-store.ts";

const REPLICAS = 20;

/** A store on whose clock each unit of `work`, such as encoding a spec, takes 5 ms. */
function slowStore(): ReturnType<typeof testStore> & {
  work: TurnCounter;
  createReplicas: () => Promise<void>;
} {
  const work = new TurnCounter();
  const scene = testStore({ clock: { ...realClock, monotonicMs: () => 5 * work.total } });
  const container = Object.freeze({
    ...makeContainerSpec({ image: "x".repeat(500_000) }),
    get user() {
      work.add();
      return "";
    },
  });
  const spec = makeTaskSpec({ container });
  const create = (tx: WriteTx): void => {
    for (let at = 0; at < REPLICAS; at++) tx.create("task", makeTask({ id: `t${at}`, spec }));
  };
  return { ...scene, work, createReplicas: () => scene.store.update(create, { divisible: true }) };
}

test("ReplicatedStore: encodes each task of a large transaction once, over several turns", async (t) => {
  const { store, work, createReplicas } = slowStore();
  await createReplicas();

  t.like(work, { total: REPLICAS, maxPerTurn: 2 });
  t.is(
    store.view((tx) => tx.tasks.size),
    REPLICAS,
  );
});

test("ReplicatedStore: another leader's entry during the encoding aborts the transaction", async (t) => {
  const { store, raft, createReplicas } = slowStore();
  const object = makeNode({ id: "n1" });
  setImmediate(() => raft.append(encodeActions([{ action: "create", kind: "node", object }])));
  const large = createReplicas();
  const next = store.update((tx) => [tx.nodes.size, tx.tasks.size]);

  await t.throwsAsync(large, { code: "aborted" });
  t.deepEqual(await next, [1, 0]);
});

test("ReplicatedStore: a re-election during the encoding aborts the transaction", async (t) => {
  const { raft, createReplicas } = slowStore();
  setImmediate(() => (raft.leading = false));

  await t.throwsAsync(createReplicas(), { code: "aborted" });
  t.is(raft.entries.length, 0);
});

test("ReplicatedStore: slow transactions without writes yield, and keep their order", async (t) => {
  const { store, work } = slowStore();
  const positions = Array.from({ length: 20 }, (_, at) => at + 1);
  const run = (): number => {
    work.add();
    return work.total;
  };

  t.deepEqual(await Promise.all(positions.map(() => store.update(run))), positions);
  t.is(work.maxPerTurn, 2);
});

test("ReplicatedStore: a snapshot chunk holds one large task", async (t) => {
  const { store, createReplicas } = slowStore();
  await createReplicas();

  t.is([...store.snapshot({ members: [], removed: [] })].length, 1 + REPLICAS);
});
