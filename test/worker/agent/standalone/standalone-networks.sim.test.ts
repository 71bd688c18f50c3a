import assert from "node:assert/strict";
import test from "ava";
import { OperationalError } from "../../../../src/base/errors.ts";
import { attachmentCalls } from "../../../../src/manager/control-api/attachments.ts";
import { LeadingOverlays } from "../../../../src/manager/overlays/leading-overlays.ts";
import { NodeRole, TaskState, type Task } from "../../../../src/model/generated/types.ts";
import { configuredAddresses } from "../../../../src/model/labels/reservation.ts";
import { localChannel } from "../../../../src/node/manager/local-channel.ts";
import { SerialQueue } from "../../../../src/system/async/serial-queue.ts";
import type { Channel } from "../../../../src/system/rpc.ts";
import type { Storage } from "../../../../src/system/storage/storage.ts";
import { EndpointJournal } from "../../../../src/worker/agent/standalone/endpoint-journal.ts";
import { StandaloneNetworks } from "../../../../src/worker/agent/standalone/standalone-networks.ts";
import type { Endpoint } from "../../../../src/worker/engine/standalone/container-endpoints.ts";
import { bareAddress } from "../../../../src/worker/overlay/addresses.ts";
import { unallocatedNetwork } from "../../../manager/allocator/scene.ts";
import { TestCluster } from "../../../manager/support/cluster.ts";
import { SimDisk } from "../../../simulator/disk.ts";
import { SimEndpoints } from "../../../simulator/endpoints.ts";
import { node } from "../../../support/build.ts";
import { forSeeds } from "../../../support/seeds.ts";

const NEVER = new AbortController().signal;
const CONTAINERS = ["c1", "c2", "c3"];
const NETWORKS = ["back", "front"];

/** A leader and one node, with delayed assignments and lost responses between them. */
class Scene {
  readonly cluster: TestCluster;
  readonly engine = new SimEndpoints(() => this.#delay());
  readonly #storage: Storage;
  #agent = new AbortController();
  standalone: StandaloneNetworks;
  tasks: readonly Task[] = [];
  assignmentDelayMs = 0;
  isManagerReachable = true;

  constructor(seed: number) {
    this.cluster = new TestCluster(seed, [node("n1")]);
    this.#storage = new SimDisk(this.cluster.sim, "agent").open(this.cluster.process);
    void this.cluster.store.update((tx) => {
      for (const [at, name] of NETWORKS.entries())
        tx.create("network", unallocatedNetwork(name, [`10.0.${at}.0/29`], { attachable: true }));
    });
    for (const id of CONTAINERS) this.engine.create(id);
    this.standalone = this.#startAgent(new EndpointJournal(this.#storage));
  }

  /** Only the disk and the engine's state survive. */
  async restartAgent(): Promise<void> {
    this.#agent.abort();
    await this.cluster.sim.advance(1_000);
    this.#agent = new AbortController();
    const journal = new EndpointJournal(this.#storage);
    await this.cluster.sim.finish(journal.load());
    this.standalone = this.#startAgent(journal);
  }

  #startAgent(journal: EndpointJournal): StandaloneNetworks {
    const { clock, log } = this.cluster.process;
    const standalone = new StandaloneNetworks({
      journal,
      engine: this.engine,
      networks: {
        serving: async () => {},
        starting: async () => undefined,
        started: async () => {},
      },
      tasks: this,
      clock,
      log,
      rpcTimeoutMs: 5_000,
    });
    void standalone.run(this.#agent.signal);
    void standalone.serve(this.#lossyChannel(), this.#agent.signal);
    return standalone;
  }

  get stored(): readonly Task[] {
    return this.cluster.store.view((tx) => tx.tasks.all());
  }

  onAssigned(listener: (task: Task) => void): () => void {
    const stream = new SerialQueue();
    return this.cluster.store.onCommit(() => {
      void stream.run(async () => {
        await this.#delay();
        if (this.assignmentDelayMs > 0)
          await this.cluster.process.clock.sleep(this.assignmentDelayMs, NEVER);
        const before = this.tasks;
        this.tasks = this.stored.filter(({ status }) => status.state >= TaskState.ASSIGNED);
        for (const task of this.tasks) if (!before.includes(task)) listener(task);
      });
    });
  }

  start(id: string): Promise<void> {
    return this.standalone.start(id, async () => this.engine.update(id, { isRunning: true }));
  }

  #delay(): Promise<unknown> {
    return this.cluster.process.clock.sleep(this.cluster.sim.prng.below(30), NEVER);
  }

  #lossyChannel(): Channel {
    const {
      store,
      sim,
      process: { clock, entropy },
    } = this.cluster;
    const caller = { nodeId: "n1", role: NodeRole.WORKER, organization: "c" };
    const channel = localChannel(attachmentCalls({ store, clock, entropy }), caller);
    return {
      ...channel,
      unary: async (...call) => {
        if (!this.isManagerReachable) throw new OperationalError("unavailable", "no manager");
        const response = await channel.unary(...call);
        await this.#delay();
        if (sim.prng.below(5) === 0) throw new OperationalError("unavailable", "response lost");
        return response;
      },
    };
  }
}

function randomAction(scene: Scene): unknown {
  const {
    engine,
    standalone,
    cluster: {
      sim: { prng },
    },
  } = scene;
  const [id, network] = [prng.pick(CONTAINERS), prng.pick(NETWORKS)];
  return prng.pick<() => unknown>([
    () => scene.start(id),
    () => standalone.connect(id, network, {}),
    () => standalone.connect(id, "back", { IPAMConfig: { IPv4Address: "10.0.0.5" } }),
    () => standalone.disconnect(id, [network]),
    () => standalone.stop(id, async () => engine.update(id, { isRunning: false })),
    () => engine.update(id, { isRunning: prng.below(2) === 0 }),
    () => engine.update(id, { name: `${id}-${prng.below(9)}` }),
  ])();
}

test("StandaloneNetworks: after concurrent requests and exits, exactly the running containers hold addresses", (t) =>
  forSeeds(t, 25, async (seed) => {
    const scene = new Scene(seed);
    const { sim } = scene.cluster;
    const actions: Promise<PromiseSettledResult<unknown>[]>[] = [];
    for (let step = 0; step < 40; step++) {
      actions.push(Promise.allSettled([randomAction(scene)]));
      await sim.advance(sim.prng.below(400));
    }
    await sim.advance(120_000);

    for (const result of (await sim.finish(Promise.all(actions))).flat())
      if (result.status === "rejected")
        assert.match(String(result.reason), /already attached|is in use|free address/);
    const running = [...scene.engine.containers.values()].filter(
      (each) => each.isRunning && each.endpoints.length > 0,
    );
    const used = running.flatMap(({ name, endpoints }) =>
      endpoints.map(({ settings }) => `${name} ${configuredAddresses(settings).join()}`),
    );
    const held = scene.stored.map(
      ({ annotations, networks }) =>
        `${annotations.name} ${networks.flatMap(({ addresses }) => addresses.map(bareAddress)).join()}`,
    );
    assert.deepEqual(used.toSorted(), held.toSorted());
    assert.deepEqual(scene.engine.resolvers, new Set(running.map(({ id }) => id)));
  }));

test("StandaloneNetworks: on a full network, the start fails and leaves no waiting task", async (t) => {
  const scene = new Scene(1);
  const { sim } = scene.cluster;
  const run = async (id: string): Promise<void> => {
    scene.engine.create(id);
    await scene.standalone.connect(id, "back", {});
    await scene.start(id);
  };
  for (const id of ["a", "b", "c", "d"]) await sim.finish(run(id));

  await t.throwsAsync(sim.finish(run("e")), {
    message: /^Could not attach to network back: .*free address$/,
  });
  await sim.advance(10_000);

  t.false(scene.engine.containers.get("e")?.isRunning);
  t.is(scene.stored.length, 4);
});

test("StandaloneNetworks: a restart between disconnect and connect keeps the container's endpoint", (t) =>
  forSeeds(t, 12, async (seed) => {
    const scene = new Scene(seed);
    const {
      engine,
      cluster: { sim },
    } = scene;
    const requested = { Aliases: ["db"], IPAMConfig: { IPv4Address: "10.0.0.5" } };
    await sim.finish(scene.standalone.connect("c1", "back", requested));
    const endpoints = (): readonly Endpoint[] => engine.containers.get("c1")!.endpoints;

    // A start through the engine's own socket also replaces the endpoint.
    if (seed % 2 === 0) engine.update("c1", { isRunning: true });
    else void Promise.allSettled([scene.start("c1")]);
    for (let ms = 0; ms < 5_000 && endpoints().length > 0; ms++) await sim.advance(1);
    await scene.restartAgent();
    if (seed % 3 === 0) await sim.finish(scene.start("c1"));
    else await sim.advance(30_000);

    assert.deepEqual(
      endpoints().map(({ settings: { Aliases, IPAMConfig } }) => ({ Aliases, IPAMConfig })),
      [requested],
    );
    await sim.finish(scene.standalone.disconnect("c1", ["back"]));
    await scene.restartAgent();
    await sim.advance(30_000);
    assert.deepEqual(endpoints(), []);
  }));

test("StandaloneNetworks: a reservation that is released before its assignment is requested again", async (t) => {
  const scene = new Scene(1);
  const { sim, store } = scene.cluster;
  await sim.finish(scene.standalone.connect("c1", "back", {}));
  const unsubscribe = store.onCommit(({ changes }) => {
    const created = changes.find(({ kind }) => kind === "task");
    if (!created) return;
    unsubscribe();
    void store.update((tx) => tx.remove("task", created.object.id));
  });

  await sim.finish(scene.start("c1"));

  t.true(scene.engine.containers.get("c1")?.isRunning);
  t.is(scene.stored.length, 1);
});

test("StandaloneNetworks: a late assignment is used while no manager answers requests", async (t) => {
  const scene = new Scene(1);
  const { sim } = scene.cluster;
  await sim.finish(scene.standalone.connect("c1", "back", {}));
  scene.assignmentDelayMs = 3_000;
  const started = scene.start("c1");
  await sim.advance(1_500);
  scene.isManagerReachable = false;

  await sim.finish(started);

  t.true(scene.engine.containers.get("c1")?.isRunning);
});

test("reservation: the leader holds it until the nodes on its network have applied it", async (t) => {
  const scene = new Scene(1);
  const { sim, store, process } = scene.cluster;
  const overlays = new LeadingOverlays({ store, clock: process.clock }, () => undefined);
  const changes = overlays.watch("n1", NEVER);
  for (const id of ["c1", "c2"]) await sim.finish(scene.standalone.connect(id, "back", {}));
  await sim.finish(scene.start("c1"));
  await sim.finish(changes.next());

  await sim.finish(scene.start("c2"));

  const { id } = scene.stored.find(({ annotations }) => annotations?.name === "c2")!;
  t.true(overlays.isStopDeferred(id));
  const next = await sim.finish(changes.next());
  if (next.done !== true) overlays.onApplied("n1", next.value.version);
  t.false(overlays.isStopDeferred(id));
});
