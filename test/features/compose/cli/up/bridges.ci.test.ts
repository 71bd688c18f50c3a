import test from "ava";
import { NodeSpec_Availability } from "../../../../../src/model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../../../src/model/node/features.ts";
import { boardOf } from "../../../../board/cluster-board.ts";
import { never } from "../../../../board/scene.ts";
import { featuresOf } from "../../../../simulator/releases.ts";
import { IMAGES, RecordedScene, service, type RunOptions } from "./recorded-scene.ts";

const SHARED = { networks: { shared: { external: true } } };
const ON_BRIDGE = { networks: ["default", "shared"], expose: [80] };
const DEPLOYER = { isDeployer: true };

interface Neighbour {
  readonly name: string;
  readonly project?: string;
  readonly aliases?: readonly string[];
}

/** Gives the engine of m1 one bridge, with running containers. */
function addBridge({ engine }: RecordedScene, Name: string, members: readonly Neighbour[]): void {
  const bridge = { Id: "b1", Name, Scope: "local", Driver: "bridge" };
  const containers = members.map(({ name, project, aliases = [] }) => ({
    Id: name,
    Name: `/${name}`,
    Names: [`/${name}`],
    Labels: project === undefined ? {} : { "com.docker.compose.project": project },
    NetworkSettings: { Networks: { [Name]: { Aliases: aliases } } },
  }));
  engine["GET /networks"] = ({ query }) => ({
    json: query["filters"]?.includes("label") ? [] : [bridge],
  });
  engine["GET /containers/json"] = ({ query }) => ({
    json: query["filters"]?.includes(`"${Name}"`) ? containers : [],
  });
  for (const json of containers) engine[`GET /containers/${json.Id}/json`] = { json };
}

async function openServer(...others: readonly Neighbour[]): Promise<RecordedScene> {
  const scene = await RecordedScene.open();
  await scene.volumes.setAvailability("m1", NodeSpec_Availability.ACTIVE);
  addBridge(scene, "shared", [{ name: "gateway" }, ...others]);
  scene.write({ web: service(ON_BRIDGE), db: service() }, SHARED);
  return scene;
}

/** Returns the command's transcript. */
async function run(scene: RecordedScene, line: string, options?: RunOptions): Promise<string> {
  const { length } = scene.transcript.text;
  await scene.record("", line, options);
  return scene.transcript.text.slice(length);
}

async function readRisks({ cluster }: RecordedScene): Promise<string> {
  return JSON.stringify(await cluster.sim.finish(boardOf(cluster).risks(never)));
}

function hostsOf({ cluster }: RecordedScene, name: string): readonly string[] {
  return cluster.view((tx) =>
    tx.tasks
      .ofService(tx.services.byName(name)!.id)
      .flatMap(({ nodeId }) => tx.nodes.get(nodeId)?.description?.hostname ?? []),
  );
}

test.serial(
  "up: a service joins an external bridge, stays on its node, and stops first",
  async (t) => {
    await using scene = await openServer();
    scene.write({ web: service({ ...ON_BRIDGE, scale: 3 }), db: service() }, SHARED);
    t.regex(await run(scene, "up --plan"), /\+ create network shop_shared_bridge\n[^]*exit {2}2/);

    const text = await run(scene, "up");

    t.regex(
      text,
      /network shared is a bridge on m1, so web cannot fail over until a route replaces/,
    );
    t.regex(
      text,
      /Networks.1.Aliases.0=shop-web-1 \S+=web \S+=shop_shared_bridge .*Order=stop-first/,
    );
    t.deepEqual(hostsOf(scene, "shop_web"), ["m1", "m1", "m1"]);
    t.notRegex(await run(scene, "up"), /write POST \/(services|networks)/);
    t.regex(await run(scene, "explain shop_web"), /network shared is a bridge on m1, so it cannot/);
    const risks = await readRisks(scene);
    t.regex(risks, /shop_web cannot fail over[^]*replace that network of web/);
    t.notRegex(risks, /constraint/);
    t.regex(risks, /no other node has its network shared/);
    const unpin = `service update --constraint-rm node.id==${scene.volumes.idOf("m1")} shop_web`;
    t.regex(await run(scene, unpin), /is a bridge on m1: give the service the constraint/);
  },
);

test.serial("up: once a route replaces the bridge, the service can run on any node", async (t) => {
  await using scene = await openServer();
  await scene.prepare("up");
  scene.write({ web: service({ "x-skein": { route: "shop.test:80" } }), db: service() });

  t.notRegex(await run(scene, "up"), /cannot fail over/);

  await scene.volumes.setAvailability("m1", NodeSpec_Availability.DRAIN);
  t.true(hostsOf(scene, "shop_web").some((host) => host !== "m1"));
  t.notRegex(await readRisks(scene), /bridge/);
});

test.serial("down: removes the project's network, but not the bridge", async (t) => {
  await using scene = await openServer();
  await scene.prepare("up");
  t.notRegex(await run(scene, "down --to-compose m1 --plan"), /cannot use the overlay/);

  const removals = (await run(scene, "down")).match(/(?<=DELETE \/networks\/).*/g);

  t.deepEqual(removals?.sort(), ["<shop_default>", "<shop_shared_bridge>"]);
});

test.serial(
  "up: a bridge without containers is refused, because an overlay can replace it",
  async (t) => {
    await using scene = await openServer();
    addBridge(scene, "shared", []);

    t.regex(await run(scene, "up"), /network shared is a bridge on this node only: replace it/);
  },
);

test.serial("up: a container's name on the bridge must not hide a service", async (t) => {
  await using scene = await openServer({ name: "wiki-db-1", project: "wiki", aliases: ["db"] });

  const text = await run(scene, "up");

  t.regex(
    text,
    /networks.shared: service web would reach container wiki-db-1 instead of service db/,
  );
  t.notRegex(text, /write POST \/(services|networks)/);
});

test.serial("up: a service on the bridge must not hide one of another project", async (t) => {
  await using scene = await openServer({ name: "blog-web-1", project: "blog", aliases: ["web"] });
  await scene.prepare("up");
  const wiki = { project: "wiki" };

  scene.write({ db: service(ON_BRIDGE) }, SHARED, "wiki");
  t.regex(
    await run(scene, "up", wiki),
    /shop_web would reach service db instead of service shop_db/,
  );

  scene.write({ web: service(ON_BRIDGE), db: service() }, SHARED, "wiki");
  t.regex(await run(scene, "up", wiki), /exit {2}0/);
});

test.serial(
  "up: names the other members of the project's own network before any change",
  async (t) => {
    await using scene = await openServer();
    addBridge(scene, "shop_default", [{ name: "shop-db-1", project: "shop" }, { name: "backup" }]);
    scene.write({ db: service() });

    for (const line of ["up --plan", "up"])
      t.regex(
        await run(scene, line),
        /networks.default: .* also connects backup: .*{ name: shop_default, external: true }.*\nexit {2}1/,
      );
  },
);

test.serial("up: a deployer needs a share of the bridge and of its aliases", async (t) => {
  await using scene = await openServer();
  const share = (names: string): Promise<unknown> =>
    scene.prepare(`swarm update --label-add skein.share.shop=${names}`);
  t.regex(await run(scene, "up", DEPLOYER), /an admin must run the project's first skein up/);
  await scene.prepare("up");
  scene.write({ web: service({ ...ON_BRIDGE, image: IMAGES.two }), db: service() }, SHARED);

  t.regex(await run(scene, "up", DEPLOYER), /An admin can add network:shared /);
  await share("network:shared,alias:shop-*");
  t.regex(await run(scene, "up", DEPLOYER), /An admin can add alias:web /);
  await share("network:shared,alias:shop-*,alias:web");
  t.regex(await run(scene, "up", DEPLOYER), /exit {2}0/);
});

test.serial("up: a manager before 0.7.0 keeps services off a bridge", async (t) => {
  await using scene = await openServer();
  const { cluster } = scene;
  const [machine, nodeId] = [cluster.machine("m1"), scene.volumes.idOf("m1")];
  machine.features = featuresOf("0.6.0");
  machine.kill();
  machine.start();
  const isKnown = (): boolean =>
    cluster.leader !== undefined &&
    cluster.view((tx) => !hasFeature(tx.nodes.get(nodeId), FEATURES.hostBridges));
  await cluster.sim.runUntil(isKnown, 30_000, "the features of m1");

  t.regex(await run(scene, "up"), /cannot use services on a host's bridge: .* manager m1/);
});
