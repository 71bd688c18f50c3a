import test from "ava";
import { SharingChangeCodec } from "../../../src/manager/overlays/change-codec.ts";
import { LeadingOverlays } from "../../../src/manager/overlays/leading-overlays.ts";
import { encodeActions } from "../../../src/manager/replicated-store/entry.ts";
import { StoredTable } from "../../../src/manager/store/table.ts";
import {
  NodeStatus_State,
  makeNodeStatus,
  type OverlayChange,
} from "../../../src/model/generated/types.ts";
import type { Clock } from "../../../src/system/clock.ts";
import { node } from "../../support/build.ts";
import { unallocatedNetwork } from "../allocator/scene.ts";
import { TestCluster, webService } from "../support/cluster.ts";
import { Listener, onNetworks } from "./listener.ts";

const NODES = Array.from({ length: 10 }, (_, at) => `n${at}`);
const REPLICAS = 20;
/** Longer than a node keeps an unused network. */
const SETTLE_MS = 6000;

interface Work {
  /** Tasks that the leader's loops read from the store's lists. */
  readonly listedTasks: number;
  readonly storedBytes: number;
  readonly sentBytes: number;
}

/** A leader whose projects each have a network and tasks on every node. */
class Projects {
  readonly cluster = new TestCluster(
    1,
    NODES.map((id, at) => ({
      ...node(id),
      status: makeNodeStatus({ state: NodeStatus_State.READY, addr: `192.0.2.${at + 1}` }),
    })),
  );
  readonly #overlays = new LeadingOverlays(
    { store: this.cluster.store, clock: this.cluster.process.clock },
    () => undefined,
  );
  readonly listeners = NODES.map((id) => new Listener(this.#overlays, id));
  #count = 0;

  /** Returns the id of the project's network and service. */
  async add(): Promise<string> {
    const id = `p${1000 + ++this.#count}`;
    const network = unallocatedNetwork(id, [`10.1.${100 + this.#count}.0/24`]);
    await this.cluster.sim.finish(this.cluster.store.update((tx) => tx.create("network", network)));
    await this.cluster.createService(webService(REPLICAS, { id, spec: onNetworks([id]) }));
    await this.cluster.sim.advance(200);
    await this.cluster.waitForRunning(id, REPLICAS);
    return id;
  }

  async growTo(count: number): Promise<void> {
    while (this.#count < count) await this.add();
    // A new term restarts the timers, so that no periodic resync falls into a measurement.
    await this.cluster.depose();
    this.cluster.lead();
    await this.cluster.sim.advance(1000);
  }

  async measure(change: () => Promise<unknown>): Promise<Work> {
    const sent = (): number => this.listeners.reduce((sum, { byteCount }) => sum + byteCount, 0);
    const sentBefore = sent();
    let storedBytes = 0;
    const unsubscribe = this.cluster.store.onCommit(({ changes }) => {
      storedBytes += encodeActions(changes).length;
    });
    const listedTasks = await countListedTasks(async () => {
      await change();
      await this.cluster.sim.advance(SETTLE_MS);
    });
    unsubscribe();
    return { listedTasks, storedBytes, sentBytes: sent() - sentBefore };
  }
}

async function countListedTasks(work: () => Promise<void>): Promise<number> {
  const { prototype } = StoredTable;
  const originals = Object.getOwnPropertyDescriptors(prototype);
  let count = 0;
  for (const name of ["all", "list"] as const) {
    const read = originals[name].value as (...args: unknown[]) => readonly object[];
    prototype[name] = function (...args: unknown[]) {
      const objects = read.apply(this, args);
      if (objects[0] && "desiredState" in objects[0]) count += objects.length;
      return objects;
    };
  }
  await work().finally(() => Object.defineProperties(prototype, originals));
  return count;
}

test.serial("overlays: one more project causes the same work beside 5 and beside 50", async (t) => {
  const projects = new Projects();
  const workBeside = async (count: number): Promise<Readonly<Record<string, Work>>> => {
    await projects.growTo(count);
    const { store, sim } = projects.cluster;
    let id = "";
    const add = await projects.measure(async () => (id = await projects.add()));
    const remove = await projects.measure(() =>
      sim.finish(store.update((tx) => tx.remove("service", id))),
    );
    return { add, remove };
  };

  const [few, many] = [await workBeside(5), await workBeside(51)];

  t.log({ few, many });
  for (const step of ["add", "remove"]) {
    const [small, large] = [few[step]!, many[step]!];
    t.true(small.sentBytes > 0 && large.sentBytes <= 1.1 * small.sentBytes, step);
    t.true(small.listedTasks > 0 && large.listedTasks <= 1.1 * small.listedTasks, step);
    // Swarm's log has only whole nodes, with an id and an address for each of their networks.
    t.true(large.storedBytes <= small.storedBytes + 45 * NODES.length * 40, step);
  }
});

test.serial(
  "overlays: a new leader describes each entry once, and sends one large state in a turn",
  async (t) => {
    const projects = new Projects();
    await projects.growTo(110);
    const { sim, store, process } = projects.cluster;
    const { clock } = process;
    let turn = 0;
    const counting: Clock = {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs(),
      sleep: (ms, signal) => clock.sleep(ms, signal),
      after: (ms, wake) =>
        clock.after(ms, () => {
          turn++;
          wake();
        }),
    };
    const overlays = new LeadingOverlays({ store, clock: counting }, () => undefined);
    const turns = new Set<number>();

    const states = await sim.finish(
      Promise.all(
        NODES.map(async (id) => {
          const first = await overlays.watch(id, new AbortController().signal).next();
          turns.add(turn);
          return first.value as OverlayChange;
        }),
      ),
    );

    t.true(turns.size >= NODES.length - 1, `${turns.size} turns`);
    const distinct = (list: (state: OverlayChange) => readonly object[]): number =>
      new Set(states.flatMap(list)).size;
    t.is(
      distinct(({ endpoints }) => endpoints),
      110 * REPLICAS,
    );
    t.is(
      distinct(({ peers }) => peers),
      110 * NODES.length,
    );
    t.is(
      distinct(({ services }) => services),
      110,
    );
  },
);

test.serial(
  "overlays: a follower forwards a change byte for byte, and its own agent can read it",
  async (t) => {
    const projects = new Projects();
    await projects.growTo(1);
    const change = projects.listeners[0]!.changes.at(-1)!;
    const bytes = SharingChangeCodec.encode({
      ...change,
      unknownFields: Uint8Array.of(0xa0, 0x06, 1),
    });
    const buffer = Buffer.from(bytes);

    const received = SharingChangeCodec.decode(buffer);
    buffer.fill(0); // The transport reuses its buffers.

    t.deepEqual(SharingChangeCodec.encode(received), bytes);
    t.deepEqual({ ...received }, change);
  },
);
