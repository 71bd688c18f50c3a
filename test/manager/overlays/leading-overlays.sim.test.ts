import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import { LeadingOverlays } from "../../../src/manager/overlays/leading-overlays.ts";
import {
  NodeStatus_State,
  makeAnnotations,
  makeDriver,
  makeEndpointSpec,
  makeEngineDescription,
  makeNetworkFinding,
  makeNodeDescription,
  makeNodeStatus,
  makePluginDescription,
  makePortConfig,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { node } from "../../support/build.ts";
import { forSeeds } from "../../support/seeds.ts";
import { unallocatedNetwork } from "../allocator/scene.ts";
import { TestCluster, webService, withReplicas } from "../support/cluster.ts";
import { Listener, onNetworks } from "./listener.ts";

const NODES = ["n1", "n2", "n3"];
const PUBLISHED = makeEndpointSpec({
  ports: [makePortConfig({ targetPort: 80, publishedPort: 8080 })],
});

interface Scene {
  readonly cluster: TestCluster;
  readonly overlays: LeadingOverlays;
  readonly released: string[];
}

async function newScene(seed: number): Promise<Scene> {
  const cluster = new TestCluster(
    seed,
    NODES.map((id) => node(id)),
  );
  await cluster.sim.advance(50); // Start the loops, so VXLAN ids follow creation order.
  await cluster.sim.finish(
    cluster.store.update((tx) => {
      tx.create("network", unallocatedNetwork("mesh", ["10.0.0.0/24"], { ingress: true }));
      tx.create("network", unallocatedNetwork("back", ["10.0.1.0/24"]));
      tx.create("network", unallocatedNetwork("front", ["10.0.2.0/24"]));
    }),
  );
  for (const [at, id] of NODES.entries())
    await setNodeState(cluster, id, NodeStatus_State.READY, at);
  const released: string[] = [];
  const { store } = cluster;
  const { clock } = cluster.process;
  const overlays = new LeadingOverlays({ store, clock }, (taskId) => void released.push(taskId));
  return { cluster, overlays, released };
}

function setNodeState(
  cluster: TestCluster,
  id: string,
  state: NodeStatus_State,
  at = NODES.indexOf(id),
): Promise<void> {
  const status = makeNodeStatus({ state, addr: `192.0.2.${at + 1}` });
  return cluster.setNode(id, (current) => ({ ...current, status }));
}

test.serial(
  "overlays: a node receives its tasks' networks, and ingress while ports are published",
  async (t) => {
    const { cluster, overlays } = await newScene(1);
    const listener = new Listener(overlays, "n1");
    await cluster.sim.advance(50);
    t.deepEqual(
      listener.changes.map(({ complete }) => complete),
      [true],
    );
    t.is(listener.tables.networks.size, 0);

    await cluster.createService(webService(3, { id: "a", spec: onNetworks(["back"]) }));
    await cluster.waitForRunning("a", 3);
    await cluster.sim.advance(100);
    const { networks, peers, endpoints, services } = listener.tables;
    t.like(networks.get("back"), { vxlanId: 4097, subnets: ["10.0.1.0/24"] });
    t.is(networks.get("back")?.gateways.length, 1);
    t.deepEqual([...peers.keys()].sort(), ["back/n2", "back/n3"]);
    t.is(peers.get("back/n2")?.nodeAddress, "192.0.2.2");
    t.is(endpoints.size, 3);
    t.is(listener.serving.length, 3);
    t.like(services.get("back/a"), { name: "a", aliases: ["at-back"], ports: [] });
    t.is(services.get("back/a")?.virtualAddresses.length, 1);

    const labels = { [LABELS.proxyProtocol.key]: "v2" };
    const annotations = makeAnnotations({ name: "b", labels });
    const spec = onNetworks([], { endpoint: PUBLISHED, annotations });
    await cluster.createService(webService(1, { id: "b", spec }));
    await cluster.waitForRunning("b", 1);
    await cluster.sim.advance(100);
    t.true(networks.get("mesh")?.ingress);
    t.deepEqual(services.get("mesh/b")?.ports, [
      { protocol: "tcp", published: 8080, target: 80, addresses: [] },
    ]);
    t.deepEqual(
      ["mesh/b", "back/a"].map((key) => services.get(key)?.proxyProtocol),
      [2, 0],
    );
    await cluster.sim.finish(cluster.store.update((tx) => tx.remove("service", "b")));
    await cluster.sim.advance(10_000);
    t.deepEqual([...networks.keys()], ["back"]);
  },
);

test.serial(
  "overlays: WireGuard keys and key changes are sent only for encrypted networks",
  async (t) => {
    const { cluster, overlays } = await newScene(1);
    const reportKey = (id: string, key: string): Promise<void> =>
      cluster.setNode(id, (current) => {
        const engine = makeEngineDescription({
          labels: { [LABELS.wireGuardKey.key]: key },
          plugins: [makePluginDescription({ type: "Network", name: "overlay" })],
        });
        return { ...current, description: makeNodeDescription({ ...current.description, engine }) };
      });
    await cluster.sim.finish(
      cluster.store.update((tx) => {
        const driverConfig = makeDriver({ name: "overlay", options: { encrypted: "" } });
        tx.create("network", unallocatedNetwork("secret", ["10.0.3.0/24"], { driverConfig }));
      }),
    );
    const [first, again] = ["B", "C"].map((letter) => `${letter.repeat(42)}A=`) as [string, string];
    await reportKey("n2", first);
    await reportKey("n3", "invalid key");
    const listener = new Listener(overlays, "n1");
    await cluster.createService(webService(3, { id: "a", spec: onNetworks(["back", "secret"]) }));
    await cluster.waitForRunning("a", 3);
    await cluster.sim.advance(100);
    const { networks, peers } = listener.tables;
    t.deepEqual(
      [networks.get("secret")?.encrypted, networks.get("back")?.encrypted],
      [true, false],
    );
    const keys = (): unknown =>
      ["secret/n2", "secret/n3", "back/n2"].map((key) => peers.get(key)?.publicKey);
    t.deepEqual(keys(), [first, "", ""]);

    const count = listener.changes.length;
    await reportKey("n2", again);
    await cluster.sim.advance(50);
    t.deepEqual(keys(), [again, "", ""]);
    t.deepEqual(
      listener.changes.slice(count).map(({ complete }) => complete),
      [false],
    );
  },
);

test.serial("overlays: endpoints on a down node stop serving", async (t) => {
  const { cluster, overlays } = await newScene(1);
  const listener = new Listener(overlays, "n1");
  await cluster.createService(webService(3, { id: "a", spec: onNetworks(["back"]) }));
  await cluster.waitForRunning("a", 3);
  await cluster.sim.advance(100);
  t.is(listener.serving.length, 3);

  cluster.agents.unplug("n2");
  await setNodeState(cluster, "n2", NodeStatus_State.DOWN);
  await cluster.sim.advance(10);
  const onDown = [...listener.tables.endpoints.values()].filter(({ nodeId }) => nodeId === "n2");
  t.true(onDown.length > 0 && onDown.every(({ serving }) => !serving));
});

test.serial(
  "overlays: a task's stop is deferred until all watching nodes acknowledge its withdrawal",
  async (t) => {
    const { cluster, overlays, released } = await newScene(1);
    const [first, second] = [new Listener(overlays, "n1"), new Listener(overlays, "n2")];
    await cluster.createService(webService(3, { id: "a", spec: onNetworks(["back"]) }));
    await cluster.waitForRunning("a", 3);
    await cluster.sim.advance(200);
    NODES.forEach((id) => cluster.agents.unplug(id)); // Keep the tasks from actually stopping.

    second.acknowledges = false;
    await cluster.updateService("a", withReplicas(2));
    await cluster.sim.advance(50);
    const stoppingTask = cluster.tasks("a").find(({ desiredState }) => desiredState > 512)!;
    t.true(overlays.isStopDeferred(stoppingTask.id));
    t.is(first.serving.length, 2);
    overlays.onApplied("n2", second.changes.at(-1)!.version);
    t.false(overlays.isStopDeferred(stoppingTask.id));
    t.deepEqual(released, [stoppingTask.id]);

    await cluster.updateService("a", withReplicas(1));
    await cluster.sim.advance(1500);
    t.is(released.length, 1, "n2 has not answered");
    await cluster.sim.advance(600);
    t.is(released.length, 2, "the withdrawal times out");

    await cluster.updateService("a", withReplicas(0));
    await cluster.sim.advance(100);
    t.is(released.length, 2);
    await setNodeState(cluster, "n2", NodeStatus_State.DOWN);
    await cluster.sim.advance(50);
    t.is(released.length, 3, "a down node does not block the stop");
  },
);

test.serial(
  "overlays: a node that is down delays nothing, although its stream is open",
  async (t) => {
    const { cluster, overlays, released } = await newScene(1);
    const listeners = NODES.map((id) => new Listener(overlays, id));
    const annotations = makeAnnotations({
      name: "one",
      labels: { [LABELS.composeService.key]: "one" },
    });
    await cluster.createService(webService(3, { id: "a", spec: onNetworks(["back"]) }));
    await cluster.createService(
      webService(1, { id: "one", spec: onNetworks(["back"], { annotations }) }),
    );
    await cluster.waitForRunning("a", 3);
    await cluster.waitForRunning("one", 1);
    await cluster.sim.advance(200);
    const { nodeId } = cluster.running("one")[0]!;
    released.length = 0;

    listeners[NODES.indexOf(nodeId)]!.acknowledges = false;
    cluster.agents.unplug(nodeId);
    await setNodeState(cluster, nodeId, NodeStatus_State.DOWN);
    const replacement = () => cluster.running("one").find((task) => task.nodeId !== nodeId);
    await cluster.sim.runUntil(() => replacement() !== undefined, 30_000, "a replacement");
    await cluster.sim.advance(100);

    t.true(released.includes(replacement()!.id), "the replacement may start");
  },
);

test.serial(
  "overlays: the first two ports in one commit enable the mesh on a node without tasks",
  async (t) => {
    const { cluster, overlays } = await newScene(1);
    const listener = new Listener(overlays, "n1");
    await cluster.sim.advance(50);

    await cluster.sim.finish(
      cluster.store.update((tx) => {
        for (const publishedPort of [8080, 8081]) {
          const endpoint = makeEndpointSpec({
            ports: [makePortConfig({ targetPort: 80, publishedPort })],
          });
          tx.create("service", webService(0, { id: `s${publishedPort}`, spec: { endpoint } }));
        }
      }),
    );
    await cluster.sim.advance(100);

    t.deepEqual([...listener.tables.services.keys()], ["mesh/s8080", "mesh/s8081"]);
  },
);

test.serial("overlays: only a Skein node's task waits for a Docker Engine", async (t) => {
  const { cluster, overlays } = await newScene(1);
  await cluster.createService(webService(3, { id: "a", spec: onNetworks(["back"]) }));
  await cluster.waitForRunning("a", 3);
  NODES.forEach((id) => cluster.agents.unplug(id));
  for (const id of NODES) {
    const labels = id === "n3" ? {} : { [LABELS.version.key]: "0" };
    const description = makeNodeDescription({ engine: makeEngineDescription({ labels }) });
    await cluster.setNode(id, (current) => ({ ...current, description }));
  }
  const waiting = (): string[] =>
    cluster.tasks("a").flatMap(({ id, nodeId }) => (overlays.isStopDeferred(id) ? nodeId : []));

  await cluster.updateService("a", withReplicas(0));
  await cluster.sim.advance(1900);
  t.deepEqual(waiting().sort(), ["n1", "n2"]);
  await cluster.sim.advance(200);
  t.deepEqual(waiting(), []);
});

test.serial("overlays: a check collects findings and reports unresponsive nodes", async (t) => {
  const { cluster, overlays } = await newScene(1);
  const [first] = [new Listener(overlays, "n1"), new Listener(overlays, "n2")];
  await cluster.createService(webService(3, { id: "a", spec: onNetworks(["back"]) }));
  await cluster.waitForRunning("a", 3);
  await cluster.sim.advance(200);
  const controller = new AbortController();

  const checking = overlays.check("back", controller.signal);
  await cluster.sim.advance(50);
  const [check] = first.changes.at(-1)!.checks;
  t.is(check?.networkId, "back");
  t.is(first.tables.networks.size, 1, "a check does not change the tables");
  const finding = makeNetworkFinding({
    kind: "network",
    subject: "back",
    ok: true,
    detail: "MTU 1450",
  });
  overlays.onChecked("n1", check!.id, [finding]);
  overlays.onChecked("stranger", check!.id, [finding]);
  await cluster.sim.advance(10_000);

  const { nodes } = await checking;
  t.deepEqual(
    nodes.map(({ nodeId, findings }) => [nodeId, findings[0]?.ok, findings[0]?.detail]),
    [
      ["n1", true, "MTU 1450"],
      ["n2", false, "the node has not answered in time"],
      ["n3", false, "the node is not connected"],
    ],
  );
  await t.throwsAsync(overlays.check("none", controller.signal), {
    message: /network none not found/,
  });
});

test.serial(
  "overlays: stops are not deferred for tasks without networks or watchers",
  async (t) => {
    const { cluster, overlays } = await newScene(1);
    await cluster.createService(webService(1, { id: "plain" }));
    await cluster.createService(webService(1, { id: "netted", spec: onNetworks(["back"]) }));
    await cluster.waitForRunning("plain", 1);
    await cluster.waitForRunning("netted", 1);
    NODES.forEach((id) => cluster.agents.unplug(id));
    for (const id of ["plain", "netted"]) await cluster.updateService(id, withReplicas(0));
    await cluster.sim.advance(20);
    for (const id of ["plain", "netted"]) {
      for (const task of cluster.tasks(id)) t.false(overlays.isStopDeferred(task.id));
    }
  },
);

test.serial("overlays: incremental changes produce the same state as a full sync", async (t) => {
  await forSeeds(t, 4, async (seed) => {
    const { cluster, overlays } = await newScene(seed);
    const prng = new Prng(seed);
    const listeners = NODES.map((id) => new Listener(overlays, id));
    /** Asks a new leader, which has described nothing yet. */
    const compareWithFullSync = async (): Promise<void> => {
      const next = new LeadingOverlays(
        { store: cluster.store, clock: cluster.process.clock },
        () => undefined,
      );
      const fresh = NODES.map((id) => new Listener(next, id));
      await cluster.sim.advance(50);
      for (const [at, { snapshot, changes }] of listeners.entries()) {
        t.deepEqual(snapshot, fresh[at]!.snapshot, `${NODES[at]} of seed ${seed}`);
        t.is(changes.filter(({ complete }) => complete).length, 1);
      }
      await next.run(AbortSignal.abort());
    };
    const alive = new Set<string>();
    const stopped = new Set<string>();
    for (let round = 0; round < 30; round++) {
      const id = `s${prng.below(4)}`;
      const choice = prng.below(6);
      if (!alive.has(id)) {
        const networks = [["back"], ["front"], ["back", "front"]][prng.below(3)]!;
        const endpoint = id === "s0" ? { endpoint: PUBLISHED } : {};
        await cluster.createService(
          webService(1 + prng.below(5), { id, spec: onNetworks(networks, endpoint) }),
        );
        alive.add(id);
      } else if (choice < 3) await cluster.updateService(id, withReplicas(prng.below(6)));
      else if (choice === 3) {
        await cluster.sim.finish(cluster.store.update((tx) => tx.remove("service", id)));
        alive.delete(id);
      } else {
        const nodeId = NODES[prng.below(3)]!;
        const down = prng.below(2) === 0 && !stopped.has(nodeId);
        await setNodeState(cluster, nodeId, down ? NodeStatus_State.DOWN : NodeStatus_State.READY);
        if (down) {
          cluster.agents.unplug(nodeId);
          stopped.add(nodeId);
        } else {
          cluster.agents.plugIn(nodeId);
          stopped.delete(nodeId);
        }
      }
      await cluster.sim.advance(prng.below(300));
      if (round % 5 < 4) continue;
      await cluster.sim.advance(7000); // Nodes leave their unused networks.
      await compareWithFullSync();
    }
    for (const id of stopped) {
      await setNodeState(cluster, id, NodeStatus_State.READY);
      cluster.agents.plugIn(id);
    }
    await cluster.sim.advance(30_000);
    await compareWithFullSync();
    t.false(cluster.tasks("s0").some(({ id }) => overlays.isStopDeferred(id)));
  });
});
