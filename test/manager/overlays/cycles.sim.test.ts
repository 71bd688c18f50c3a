import test from "ava";
import { AddressAllocator } from "../../../src/manager/allocator/address-allocator.ts";
import { LeadingOverlays } from "../../../src/manager/overlays/leading-overlays.ts";
import {
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeEndpointSpec,
  makeNetworkAttachmentConfig,
  makeNodeStatus,
  makePortConfig,
  makeTaskStatus,
  type OverlayChange,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { timestampOf } from "../../../src/model/time.ts";
import {
  CONTAINER_TABLE,
  balancersScript,
  containerScript,
} from "../../../src/worker/overlay/container-rules.ts";
import {
  meshScript,
  meshServicesScript,
  meshTable,
} from "../../../src/worker/overlay/mesh-rules.ts";
import { OverlayPlan } from "../../../src/worker/overlay/overlay-plan.ts";
import { entryKey } from "../../../src/worker/overlay/tunnel-entries.ts";
import { NftModel } from "../../simulator/nft-model.ts";
import { node } from "../../support/build.ts";
import { forSeeds } from "../../support/seeds.ts";
import { unallocatedNetwork } from "../allocator/scene.ts";
import { TestCluster, webService, withImage, withReplicas } from "../support/cluster.ts";

const NODES = ["n1", "n2", "n3"];
const BASE_REPLICAS = 3;
const OF_PROJECT = { [LABELS.composeService.key]: "web" };
const present = <T>(items: readonly (T | undefined)[]): T[] => items.flatMap((item) => item ?? []);

/** Models one node's kernel state and DNS names by applying its overlay changes. */
class NodeModel {
  readonly #plan: OverlayPlan;
  readonly #mesh: string;
  readonly #entries = new Set<string>();
  readonly #rules = new NftModel();

  constructor(nodeId: string) {
    this.#plan = new OverlayPlan(nodeId);
    this.#mesh = meshTable(nodeId);
    this.#rules.run(containerScript([]));
  }

  async follow(overlays: LeadingOverlays, nodeId: string): Promise<void> {
    const watching = overlays.watch(nodeId, new AbortController().signal);
    for await (const change of watching) {
      this.#apply(change);
      overlays.onApplied(nodeId, change.version);
    }
  }

  #apply(message: OverlayChange): void {
    const { entries, balancers, mesh, networks } = this.#plan.apply(message);
    for (const entry of entries.removed) this.#entries.delete(entryKey(entry));
    for (const entry of entries.put) this.#entries.add(entryKey(entry));
    const [before, after] = [
      balancers.map((each) => each.before),
      balancers.map((each) => each.after),
    ];
    this.#rules.run(balancersScript(present(before), present(after)));
    const renewed = networks.some((each) => each.before?.ingress ?? each.after?.ingress);
    if (renewed) {
      this.#rules.run(meshScript(this.#mesh, this.#plan.meshNetwork, this.#plan.meshServices()));
    } else if (mesh.length > 0) {
      const [old, now] = [mesh.map((each) => each.before), mesh.map((each) => each.after)];
      this.#rules.run(meshServicesScript(this.#mesh, present(old), present(now)));
    }
  }

  /** Entry counts and rules, with addresses masked. */
  get footprint(): unknown {
    const shape = (table: string): string =>
      JSON.stringify(this.#rules.listing(table)).replaceAll(/10\.0\.\d+\.\d+/g, "ADDRESS");
    return {
      entries: this.#entries.size,
      names: this.#plan.names.size,
      container: shape(CONTAINER_TABLE),
      mesh: shape(this.#mesh),
    };
  }

  /** Addresses that the containers' rules show as the virtual IP. */
  get translated(): readonly string[] {
    const listing = JSON.stringify(this.#rules.listing(CONTAINER_TABLE));
    return [...listing.matchAll(/\["([\d.]+)","[\d.]+"\]/g)].map(([, address = ""]) => address);
  }

  get tasks(): readonly string[] {
    return this.#plan.names.find(["back"], "tasks.web")?.addresses.toSorted() ?? [];
  }
}

interface Scene {
  readonly cluster: TestCluster;
  readonly models: readonly NodeModel[];
  readonly overlays: LeadingOverlays;
}

/** Uses small subnets, so that even a few leaked addresses would block allocation. */
async function newScene(seed: number, labels: Record<string, string> = {}): Promise<Scene> {
  const cluster = new TestCluster(
    seed,
    NODES.map((id) => node(id)),
  );
  await cluster.sim.finish(
    cluster.store.update((tx) => {
      tx.create("network", unallocatedNetwork("mesh", ["10.0.0.0/27"], { ingress: true }));
      tx.create("network", unallocatedNetwork("back", ["10.0.1.0/27"]));
    }),
  );
  for (const [at, id] of NODES.entries()) {
    const status = makeNodeStatus({ state: NodeStatus_State.READY, addr: `192.0.2.${at + 1}` });
    await cluster.setNode(id, (current) => ({ ...current, status }));
  }
  const { store, process } = cluster;
  const overlays = new LeadingOverlays({ store, clock: process.clock }, () => undefined);
  const models = NODES.map((id) => new NodeModel(id));
  for (const [at, model] of models.entries()) void model.follow(overlays, NODES[at]!);
  const { task } = webService(1).spec;
  const networks = [makeNetworkAttachmentConfig({ target: "back" })];
  const ports = [makePortConfig({ targetPort: 80, publishedPort: 8080 })];
  const annotations = makeAnnotations({ name: "web", labels });
  const spec = { annotations, task: { ...task, networks }, endpoint: makeEndpointSpec({ ports }) };
  await cluster.createService(webService(BASE_REPLICAS, { spec }));
  return { cluster, models, overlays };
}

async function randomEvent({ cluster }: Scene): Promise<number> {
  const { prng } = cluster.sim;
  const count = 1 + prng.below(8);
  switch (prng.below(4)) {
    case 0:
      await cluster.updateService("web", withImage(`app:${prng.below(1000)}`));
      break;
    case 1: {
      const running = cluster.running("web");
      if (running.length > 0) await failTask(cluster, prng.pick(running).id);
      break;
    }
    case 2:
      await cluster.depose();
      cluster.lead();
      break;
    default:
      await cluster.updateService("web", withReplicas(count));
  }
  await cluster.sim.advance(prng.below(2_000));
  return count;
}

function failTask(cluster: TestCluster, taskId: string): Promise<void> {
  return cluster.sim.finish(
    cluster.store.update((tx) => {
      const task = tx.tasks.get(taskId);
      if (task?.status?.state !== TaskState.RUNNING) return;
      const status = makeTaskStatus({ state: TaskState.FAILED, timestamp: timestampOf(1) });
      tx.update("task", { ...task, status });
    }),
  );
}

/** Scales back to the initial size, waits for convergence and returns the resource usage. */
async function settle({ cluster, models }: Scene): Promise<unknown> {
  await cluster.updateService("web", withReplicas(BASE_REPLICAS));
  await cluster.sim.advance(60_000);
  await cluster.waitForRunning("web", BASE_REPLICAS);
  const free = cluster.store.view((tx) => {
    const allocator = new AddressAllocator(tx);
    return ["mesh", "back"].map((id) => allocator.freeCount(id));
  });
  return { free, nodes: models.map(({ footprint }) => footprint) };
}

test.serial(
  "overlays: scaling, updates, failures and leader changes leak no addresses or rules",
  (t) =>
    forSeeds(t, 5, async (seed) => {
      const scene = await newScene(seed);
      const before = await settle(scene);
      for (let cycle = 0; cycle < 25; cycle++) await randomEvent(scene);
      // Scaling down removes failed tasks first, which can empty a node. The comparison needs a task on each.
      await scene.cluster.updateService("web", withReplicas(3 * BASE_REPLICAS));
      await scene.cluster.sim.advance(60_000);

      t.deepEqual(await settle(scene), before);
      const running = scene.cluster.running("web");
      const addresses = running.flatMap(({ networks }) =>
        networks.flatMap((each) => (each.network?.id === "back" ? each.addresses : [])),
      );
      for (const model of scene.models) {
        t.deepEqual(model.tasks, addresses.map((each) => each.split("/")[0]!).sort());
      }
      await scene.cluster.depose();
    }),
);

/** Like `settle`, and then replaces the task that keeps its replica address. */
async function growAndReplace(scene: Scene, image: string): Promise<unknown> {
  await settle(scene);
  await scene.cluster.updateService("web", withImage(image));
  return settle(scene);
}

test.serial("overlays: only the task of a project's single replica has its virtual IP", (t) =>
  forSeeds(t, 3, async (seed) => {
    const scene = await newScene(seed, OF_PROJECT);
    const { cluster, models } = scene;
    // The first growth beside a replica address adds a virtual IP. No later one may add another.
    await cluster.updateService("web", withReplicas(1));
    await cluster.updateService("web", withImage("app:single"));
    await cluster.sim.advance(60_000);
    const before = await growAndReplace(scene, "app:first");
    for (let cycle = 0; cycle < 10; cycle++) {
      await cluster.updateService("web", withReplicas(1));
      await randomEvent(scene);
    }
    await cluster.updateService("web", withReplicas(1));
    await cluster.sim.advance(60_000);

    const hosts = models.filter(({ tasks }) => tasks.length > 0);
    t.is(hosts.length, 1);
    t.deepEqual(hosts[0]?.translated, hosts[0]?.tasks);
    t.deepEqual(await growAndReplace(scene, "app:last"), before);
    t.deepEqual(
      models.flatMap(({ translated }) => translated),
      [],
    );
    await cluster.depose();
  }),
);

test.serial(
  "overlays: a single replica of a project starts only once the nodes translate it",
  async (t) => {
    for (const labels of [OF_PROJECT, {}]) {
      const { cluster, models, overlays } = await newScene(1, labels);
      await cluster.updateService("web", withReplicas(1));
      await cluster.sim.advance(60_000);
      const deferred = new Set<string>();
      cluster.store.onCommit(({ changes }) => {
        for (const { kind, object } of changes)
          if (kind === "task" && overlays.isStopDeferred(object.id)) deferred.add(object.id);
      });

      await failTask(cluster, cluster.running("web")[0]!.id);
      await cluster.sim.advance(60_000);

      const [{ id } = { id: "" }] = cluster.running("web");
      const isOfProject = labels === OF_PROJECT;
      t.deepEqual([deferred.has(id), overlays.isStopDeferred(id)], [isOfProject, false]);
      t.is(
        models.some(({ translated }) => translated.length > 0),
        isOfProject,
      );
      await cluster.depose();
    }
  },
);
