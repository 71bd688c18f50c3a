import test from "ava";
import { outcomeOf } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { copiedWith, watchStarts } from "./projects.ts";
import { Scene, withoutGates } from "./scene.ts";

function service(volume: string, standby?: string, constraint?: string): object {
  return {
    image: "app.invalid/db:1",
    restart: "always",
    network_mode: "host",
    volumes: [`${volume}:/data`],
    "x-skein": standby && { standby },
    deploy: constraint && { placement: { constraints: [constraint] } },
  };
}

/** Returns the exit code and the output. */
function skein({ cluster }: VolumeScene, line: string, services = {}): Promise<string> {
  const files = {
    "/compose.yaml": JSON.stringify({ name: "shop", services, volumes: { db: {}, files: {} } }),
  };
  return outcomeOf(cluster, line, { files, isTerminal: false });
}

test.serial(
  "up: a new project ends protected, on a node that suits its last service",
  async (t) => {
    const scene = await VolumeScene.up(1, { networkDrivers: ["host"] });
    for (const host of ["w2", "w3"])
      await scene.create(host, [], { constraints: [`node.hostname==${host}`] });
    const files = { ...service("files", "auto", "node.hostname!=w1"), depends_on: ["db"] };

    const output = await skein(scene, "up", { db: service("db", "auto"), files });

    t.regex(output, /^0:.*If w[23] is lost, shop_db, shop_files would fail over to w[23] after/s);
    t.deepEqual(await copiedWith(scene, "shop_db"), ["shop_db", "shop_files"]);
  },
);

test.serial(
  "up: existing data on two hosts restarts once, and the advised command joins it",
  async (t) => {
    const scene = await VolumeScene.up(1, { networkDrivers: ["host"] });
    await skein(scene, "up", { db: service("db"), files: service("files") });
    const starts = watchStarts(scene);

    const output = await skein(scene, "up", {
      db: service("db", "manual"),
      files: service("files", "manual"),
    });

    t.regex(
      output,
      /^0:.*Copying shop_db to the standby on w.*would wait for "skein volume failover"/s,
    );
    t.deepEqual(starts.toSorted(), ["shop_db", "shop_files"]);
    t.regex(await skein(scene, /run "skein (volume move .+?)"/.exec(output)?.[1] ?? ""), /^0:/);
    t.deepEqual(await copiedWith(scene, "shop_db"), ["shop_db", "shop_files"]);
  },
);

const PROTECTED = { db: service("db", "auto"), files: service("files", "auto") };
const OFF = { "x-skein": { history: "off" } };
const ENDED = { db: { ...service("db"), ...OFF }, files: { ...service("files"), ...OFF } };

test.serial("up: a failover's wait is provisional only while a gate can follow", async (t) => {
  for (const prepare of [undefined, withoutGates]) {
    const scene = await Scene.up(undefined, prepare);
    const { sim, operator } = scene.volumes.cluster;
    await sim.finish(operator.renew("db"));
    const waitsMs = new Set<number>();
    for (let step = 0; step < 40; step++) {
      await sim.advance(500);
      const { awaitsGate, failoverMs } = await scene.status();
      if (!awaitsGate && failoverMs > 0) waitsMs.add(failoverMs);
    }
    t.deepEqual([...waitsMs], [prepare ? 38_000 : 23_000]);
  }
});

for (const kept of [{}, { files: PROTECTED.files }]) {
  const subject = "files" in kept ? "one service" : "a project";
  test.serial(`up: ${subject} leaves its pool with one restart`, async (t) => {
    const scene = await VolumeScene.up(1, { networkDrivers: ["host"] });
    await skein(scene, "up", PROTECTED);
    const starts = watchStarts(scene);

    t.regex(await skein(scene, "up", { ...ENDED, ...kept }), /^0:/);
    await scene.cluster.sim.advance(90_000);

    t.deepEqual(starts.toSorted(), "files" in kept ? ["shop_db"] : ["shop_db", "shop_files"]);
    t.falsy(scene.volumesOn(scene.hostOf("shop_db")).get("shop_db")?.poolId);
    t.is((await scene.volume("shop_db"))?.standby, undefined);
  });

  test.serial(`up: ${subject} is updated even without room outside its pool`, async (t) => {
    const scene = await VolumeScene.up(1, { networkDrivers: ["host"] });
    await skein(scene, "up", PROTECTED);
    scene.volumesOn(scene.hostOf("shop_db")).freeBytes = 0;

    t.regex(await skein(scene, "up", { ...ENDED, ...kept }), /^0:/);

    t.truthy(scene.volumesOn(scene.hostOf("shop_db")).get("shop_db")?.poolId);
  });
}
