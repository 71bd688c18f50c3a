import test from "ava";
import * as fc from "fast-check";
import {
  TaskState,
  makeEndpoint,
  makeNetworkAttachmentConfig,
  makeNode,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import { timestampOf } from "../../../src/model/time.ts";
import {
  allocateNode,
  allocateService,
  allocateTask,
} from "../../../src/manager/allocator/allocate.ts";
import {
  heldByNode,
  heldByService,
  heldByTask,
  type HeldAddresses,
} from "../../../src/manager/allocator/attachments.ts";
import { Scene, unallocatedNetwork } from "./scene.ts";
import { holds } from "../../support/properties.ts";

const NETWORKS = ["mesh", "small", "wide", "dual"];
const AT = timestampOf(1);

function newScene(): Scene {
  const scene = new Scene();
  scene.addNetwork(unallocatedNetwork("mesh", ["192.0.2.0/27"], { ingress: true }));
  scene.addNetwork(unallocatedNetwork("small", ["198.51.100.0/28"]));
  scene.addNetwork(unallocatedNetwork("wide", ["10.9.0.0/29", "10.10.0.0/28"]));
  scene.addNetwork(unallocatedNetwork("dual", [], { ipv6Enabled: true }));
  return scene;
}

/** Lists all held addresses by scanning every object. */
function heldAddresses(scene: Scene): readonly string[] {
  const holdings: readonly HeldAddresses[] = [
    ...[...scene.tasks.values()].flatMap(heldByTask),
    ...[...scene.services.values()].flatMap(heldByService),
    ...[...scene.nodes.values()].flatMap(heldByNode),
  ];
  return holdings.flatMap(({ networkId, addresses }) =>
    addresses.map((address) => `${networkId} ${address}`),
  );
}

interface Step {
  readonly kind:
    | "service"
    | "removeService"
    | "task"
    | "lostTask"
    | "assign"
    | "end"
    | "removeTask"
    | "settle"
    | "removeNode"
    | "newLeader";
  readonly index: number;
  readonly nets: readonly string[];
}

const steps = fc.array(
  fc.record<Step>({
    kind: fc.constantFrom(
      ...(["service", "removeService", "task", "task", "task", "lostTask", "assign"] as const),
      ...(["end", "removeTask", "settle", "removeNode", "newLeader"] as const),
    ),
    index: fc.nat(40),
    nets: fc.subarray(NETWORKS.slice(1)),
  }),
  { maxLength: 150 },
);

function applyStep(scene: Scene, { kind, index, nets }: Step, serial: number): void {
  const task = [...scene.tasks.values()][index];
  const node = `n${index % 5}`;
  switch (kind) {
    case "service": {
      const targets = nets.map((target) => makeNetworkAttachmentConfig({ target }));
      const spec = makeServiceSpec({ task: makeTaskSpec({ networks: targets }) });
      const before = scene.services.get(`s${index % 6}`) ?? makeService({ id: `s${index % 6}` });
      const result = allocateService({ ...before, spec }, scene.allocator, scene);
      if (result.ok) scene.putService(result.value);
      return;
    }
    case "removeService":
      scene.removeService(`s${index % 6}`);
      return;
    case "task":
    case "lostTask": {
      const service = scene.services.get(`s${index % 6}`);
      if (!service) return;
      const { task: spec } = service.spec;
      const newTask = makeTask({ id: `t${serial}`, spec, endpoint: makeEndpoint() });
      const result = allocateTask(newTask, service, scene.allocator, scene, AT);
      if (result.ok && kind === "task") scene.putTask(result.value);
      return;
    }
    case "assign":
      if (task) scene.putTask({ ...task, nodeId: task.nodeId || node });
      return;
    case "end": {
      const status = makeTaskStatus({ state: TaskState.FAILED });
      if (task) scene.putTask({ ...task, status });
      return;
    }
    case "removeTask":
      if (task) scene.removeTask(task.id);
      return;
    case "settle": {
      const before = scene.nodes.get(node) ?? makeNode({ id: node });
      if (!scene.nodes.has(node)) scene.putNode(before);
      scene.putNode(allocateNode(before, scene.allocator, scene, () => index % 2 === 0).node);
      return;
    }
    case "removeNode":
      scene.removeNode(node);
      return;
    case "newLeader":
      scene.allocator = scene.rebuildAllocator();
      return;
  }
}

const RUNS = Number(process.env["ALLOCATOR_RUNS"] ?? 300);

test("AddressAllocator: random operations never allocate an address twice or leak one", async (t) => {
  await holds(
    t,
    fc.property(steps, (history) => {
      const scene = newScene();
      for (const [serial, step] of history.entries()) {
        applyStep(scene, step, serial);
        const held = heldAddresses(scene);
        t.is(new Set(held).size, held.length, `twice: ${held.join(", ")}`);
      }
      // Exhaust each pool, which reclaims the addresses of failed transactions.
      const sweeper = makeService({ id: "sweeper" });
      for (const id of NETWORKS) {
        const targets = [makeNetworkAttachmentConfig({ target: id })];
        const spec = makeTaskSpec({ networks: targets });
        for (let at = 0; at < 400; at++) {
          const newTask = makeTask({ id: `x${at}`, spec, endpoint: makeEndpoint() });
          const result = allocateTask(newTask, sweeper, scene.allocator, scene, AT);
          if (!result.ok) break;
          scene.putTask(result.value);
        }
        for (let at = 0; at < 400; at++) if (scene.tasks.has(`x${at}`)) scene.removeTask(`x${at}`);
      }
      const fresh = scene.rebuildAllocator();
      for (const id of NETWORKS) {
        const [found, expected] = [scene.allocator.freeCount(id), fresh.freeCount(id)];
        t.is(found, expected, `addresses of ${id} that a new leader would find free`);
      }
      for (const text of heldAddresses(scene)) {
        const [id = "", address = ""] = text.split(" ");
        t.true(scene.allocator.isTaken(id, address), `${text} is held and not taken`);
      }
    }),
    RUNS,
  );
});

test("AddressAllocator: removing all objects frees all addresses", async (t) => {
  await holds(
    t,
    fc.property(steps, (history) => {
      const scene = newScene();
      const before = NETWORKS.map((id) => scene.allocator.freeCount(id));
      const committed = history.filter(({ kind }) => kind !== "lostTask");
      for (const [serial, step] of committed.entries()) applyStep(scene, step, serial);
      for (const id of [...scene.tasks.keys()]) scene.removeTask(id);
      for (const id of [...scene.services.keys()]) scene.removeService(id);
      for (const id of [...scene.nodes.keys()]) scene.removeNode(id);
      t.deepEqual(
        NETWORKS.map((id) => scene.allocator.freeCount(id)),
        before,
      );
      for (let at = 0; at < 5; at++) t.is(scene.allocator.networksUsedOn(`n${at}`).size, 0);
    }),
    RUNS,
  );
});

test("AddressAllocator: allocating among 10,000 tasks reads no other task", (t) => {
  const scene = new Scene();
  scene.addNetwork(unallocatedNetwork("large", ["10.16.0.0/16"]));
  const spec = makeTaskSpec({ networks: [makeNetworkAttachmentConfig({ target: "large" })] });
  const add = (id: string): void => {
    const newTask = makeTask({ id, spec, nodeId: "n" });
    const result = allocateTask(newTask, undefined, scene.allocator, scene, AT);
    if (result.ok) scene.putTask(result.value);
  };
  for (let at = 0; at < 10_000; at++) add(`t${at}`);
  let lookupCount = 0;
  const find = scene.tasks.get.bind(scene.tasks);
  scene.tasks.get = (id) => {
    lookupCount++;
    return find(id);
  };
  for (let at = 0; at < 100; at++) {
    const newTask = makeTask({ id: `more${at}`, spec });
    t.true(allocateTask(newTask, undefined, scene.allocator, scene, AT).ok);
  }
  t.is(lookupCount, 0, "no task was read");
});
