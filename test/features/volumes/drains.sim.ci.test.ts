import test from "ava";
import {
  NodeSpec_Availability,
  UpdateConfig_UpdateOrder,
  makeUpdateConfig,
} from "../../../src/model/generated/types.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { watchHomes } from "../../random-runs/homes-workload.ts";
import { grouped, mounting, withDirectory } from "../../support/volumes.ts";
import { VolumeScene } from "./scene.ts";
import { withContainer } from "../../random-runs/mixed/scene.ts";

const { DRAIN, PAUSE } = NodeSpec_Availability;

/** Runs two groups on w1. Only w2 can take them. */
async function deployed(managers = 1): Promise<VolumeScene> {
  const scene = await VolumeScene.up(managers);
  watchHomes(scene.cluster);
  await scene.setAvailability("w3", PAUSE);
  await scene.labelNode("w1", { "skein.path.files": "/files" });
  const web = mounting("web", ["a"], { replicas: 2, labels: grouped(["a", "files"]) });
  await scene.do(() => scene.cluster.operator.declare(withDirectory(web, "files", "/files")));
  await scene.create("db", ["db"], { labels: grouped(["db"], ["node.hostname==w1"]) });
  return scene;
}

function isDrained(scene: VolumeScene): boolean {
  const { cluster } = scene;
  return (
    cluster.leader !== undefined &&
    cluster.view((tx) => tx.nodes.get(scene.idOf("w1"))?.spec.availability) === DRAIN
  );
}

function hosts(scene: VolumeScene): string {
  return [...scene.hostsOf("web"), ...scene.hostsOf("db")].join();
}

test.serial("drain: groups move one after the other, and then the node is drained", async (t) => {
  const scene = await deployed();
  const whileCopying = new Set<string>();

  t.is(
    await scene.drain("w1", {
      onStep: (step) => {
        if (step === "verifying") whileCopying.add(hosts(scene));
      },
    }),
    "",
  );

  t.deepEqual([...whileCopying], ["w1", "w2,w2"]);
  t.deepEqual([hosts(scene), isDrained(scene), scene.labelsOf("w1")], ["w2,w2,w2", true, {}]);
});

test.serial("drain: it finishes after its client has gone", async (t) => {
  const scene = await deployed();

  t.regex(await scene.drain("w1", { limitMs: 300 }), /No answer/);

  await scene.cluster.sim.runUntil(() => isDrained(scene), 60_000);
  t.is(hosts(scene), "w2,w2,w2");
});

for (const [victim, step, count] of [
  ["leader", "stopping", 1],
  ["leader", "verifying", 2],
  ["leader", "moved", 1],
  ["w1", "copying live", 1],
  ["w1", "copying", 1],
  ["w2", "verifying", 2],
] as const) {
  test.serial(
    `drain: it finishes although ${victim} restarts at step ${step} ${count}`,
    async (t) => {
      const scene = await deployed(victim === "leader" ? 3 : 1);
      const { cluster } = scene;
      const machine = victim === "leader" ? cluster.leader! : cluster.machine(victim);
      let seen = 0;

      await scene.drain("w1", {
        onStep: (each) => {
          if (each !== step || ++seen !== count) return;
          cluster.sim.schedule(0, () => machine.kill());
          cluster.sim.schedule(2000, () => machine.start());
        },
      });

      await cluster.sim.runUntil(() => isDrained(scene), 120_000);
      t.is(hosts(scene), "w2,w2,w2");
    },
  );
}

test.serial(
  "drain: if one volume cannot move, none does, and the node keeps the reason",
  async (t) => {
    const scene = await deployed();
    await scene.create("pinned", ["z"], { constraints: ["node.hostname==w1"] });

    t.regex(await scene.drain("w1"), /pinned cannot run on w2/);

    t.deepEqual([hosts(scene), isDrained(scene)], ["w1,w1,w1", false]);
    t.regex(scene.labelsOf("w1")["skein.move-volumes.error"] ?? "", /pinned cannot run/);
    await scene.remove("pinned");
    t.is(await scene.drain("w1"), "");
    t.deepEqual(scene.labelsOf("w1"), {});
  },
);

test.serial(
  "drain: it gives up after three damaged copies, and the services run again",
  async (t) => {
    const scene = await deployed();
    scene.volumesOn("w2").corrupt = () => "x";
    const steps: string[] = [];

    t.regex(await scene.drain("w1", { onStep: (step) => void steps.push(step) }), /copy differs/);

    t.deepEqual(
      [steps.filter((step) => step === "stopping").length, hosts(scene)],
      [3, "w1,w1,w1"],
    );
  },
);

test.serial("drain: removing the node's label cancels the move", async (t) => {
  const scene = await deployed();
  const cancel = (): Promise<void> =>
    scene.cluster.operator.alterNode(scene.idOf("w1"), (spec) => ({
      ...spec,
      annotations: { ...spec.annotations, labels: { "skein.path.files": "/files" } },
    }));

  t.regex(
    await scene.drain("w1", { onStep: (step) => void (step === "stopping" && cancel()) }),
    /cancelled/,
  );

  t.deepEqual([hosts(scene), isDrained(scene)], ["w1,w1,w1", false]);
});

test.serial("drain: it waits for a job that uses a volume", async (t) => {
  const scene = await deployed();
  const { sim, operator } = scene.cluster;
  const job = { replicated: undefined, replicatedJob: { maxConcurrent: 1, totalCompletions: 1 } };
  const spec = { ...mounting("dump", ["db"]), ...job };
  const { service } = await sim.finish(operator.call(ControlService.CreateService, { spec }));
  await sim.runUntil(() => scene.hostsOf("dump").length > 0, 10_000);

  t.regex(await scene.drain("w1", { limitMs: 20_000 }), /No answer/);
  t.is(hosts(scene), "w1,w1,w1");

  await sim.finish(operator.call(ControlService.RemoveService, { serviceId: service!.id }));
  await sim.runUntil(() => isDrained(scene), 60_000);
});

test.serial("drain: it does not copy a directory that services only read", async (t) => {
  const scene = await VolumeScene.up();
  await scene.labelNode("w1", { "skein.path.media": "/media" });
  const player = withDirectory(mounting("player", []), "media", "/media", { readonly: true });
  await scene.do(() => scene.cluster.operator.declare(player));

  t.regex(await scene.drain("w1"), /no service writes \/media.*"skein volume move media"/);
  t.is(await scene.move("media", undefined), "");
  t.is(await scene.drain("w1"), "");
});

test.serial(
  "drain: it waits for a start-first update, and keeps the old image if that fails",
  async (t) => {
    const scene = await deployed();
    const { operator, machines } = scene.cluster;
    for (const { engine } of machines)
      engine.fateOf = ({ spec }) =>
        spec.container?.image === "broken"
          ? { healthyAfterMs: 30_000, unhealthyAfterMs: 3000 }
          : {};
    await scene.do(() =>
      operator.alter("db", (spec) => ({
        ...withContainer({ image: "broken" })(spec),
        update: makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST }),
      })),
    );

    t.regex(await scene.move("db", "w2"), /wait until its update has ended/);
    t.is(await scene.drain("w1"), "");

    const { running } = scene.cluster.machine("w2").engine;
    t.deepEqual(
      running.map(({ task }) => task.spec.container?.image),
      ["busybox", "busybox", "busybox"],
    );
  },
);
