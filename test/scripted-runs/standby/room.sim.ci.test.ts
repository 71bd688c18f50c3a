import test from "ava";
import {
  PortConfig_PublishMode,
  makeEndpointSpec,
  makePortConfig,
  makeResourceRequirements,
  makeResources,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { capacityOf } from "../../../src/model/task/requirements.ts";
import { mounting } from "../../support/volumes.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

/** Declares the service with a share of a node's memory for each replica. */
function reserve(
  { volumes }: Scene,
  spec: ServiceSpec,
  share: number,
  replicas = 1,
): Promise<void> {
  const { cluster } = volumes;
  const { memoryBytes } = cluster.view((tx) => capacityOf(tx.nodes.all()[0]!));
  const reservations = makeResources({ memoryBytes: Math.floor(memoryBytes * share) });
  const task = { ...spec.task, resources: makeResourceRequirements({ reservations }) };
  return volumes.do(() => cluster.operator.declare({ ...spec, task, replicated: { replicas } }));
}

function onHostPort(spec: ServiceSpec): ServiceSpec {
  const port = { publishMode: PortConfig_PublishMode.HOST, publishedPort: 5432, targetPort: 5432 };
  return { ...spec, endpoint: makeEndpointSpec({ ports: [makePortConfig(port)] }) };
}

test.serial(
  "room: replicas avoid a standby's, and wait rather than take it after a failure",
  async (t) => {
    const scene = await Scene.up(mounting("idle", []));
    await reserve(scene, databaseSpec("auto"), 0.5);
    const [{ home, volumes }, { hostname: standby }] = [scene, await scene.status()];
    const onStandby = (): number =>
      volumes.hostsOf("web").filter((host) => host === standby).length;
    await reserve(scene, mounting("web", []), 0.2, 9);
    t.deepEqual([volumes.hostsOf("web").length, onStandby()], [9, 2]);

    scene.machine(home).losePower();
    await scene.advance(15_000);
    t.regex(volumes.waitOf("web"), new RegExp(`${standby} keeps room for db`));
    await scene.advance(30_000);

    t.deepEqual([scene.home, onStandby()], [standby, 2]);
  },
);

test.serial(
  "room: a standby that has lost it is replaced, or not promoted until it is free",
  async (t) => {
    const scene = await Scene.up(onHostPort(databaseSpec("auto")));
    const { home, volumes } = scene;
    const takePort = async (name: string): Promise<string> => {
      const { hostname } = await scene.status();
      const spec = mounting(name, [], { constraints: [`node.hostname==${hostname}`] });
      await volumes.do(() => volumes.cluster.operator.declare(onHostPort(spec)));
      return volumes.hostOf(name);
    };
    const [first, second] = [await takePort("first"), await takePort("second")];
    t.not(first, second);
    t.regex((await scene.status()).problem, /db cannot run on w\d: host-mode port/);

    await volumes.lose(home);
    t.deepEqual(scene.ledger.failovers, []);
    await volumes.remove("second");

    t.is(scene.home, second);
  },
);
