import test from "ava";
import { entryCandidates } from "../../../src/manager/orchestrator/entry/candidates.ts";
import { withLastResort } from "../../../src/manager/overlays/last-resorts.ts";
import { NodeSpec_Availability, makeOverlayEndpoint } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import type { ClusterOptions } from "../../simulator/cluster.ts";
import { Ledger, databaseSpec } from "../standby/ledger.ts";
import { Scene } from "../standby/scene.ts";
import { THREE_MANAGERS, UnfitScene } from "./scene.ts";

async function withDatabase(options: ClusterOptions, mode = "auto") {
  const scene = await UnfitScene.boot(1, { ...options, checksHosts: true });
  const { cluster } = scene;
  const [ledger, volumes] = [new Ledger(cluster), new VolumeScene(cluster)];
  await cluster.sim.finish(cluster.operator.declare(databaseSpec(mode)));
  await scene.wait(15);
  const [home, standby] = [volumes.hostOf("db"), (await volumes.volume("data"))!.standby!.hostname];
  const third = cluster.machines.findLast(({ name }) => name !== home && name !== standby)!.name;
  const untilOn = (host: string, seconds: number): Promise<void> =>
    scene.until(`db on ${host}`, seconds, () => scene.hostsOf("db").includes(host));
  return { scene, cluster, ledger, volumes, home, standby, third, untilOn };
}

test.serial("hung engine: the home sends its last writes after two elections", async (t) => {
  const { scene, cluster, ledger, home, standby, untilOn } = await withDatabase(THREE_MANAGERS);
  t.is(cluster.leader?.name, home);

  scene.sicken(home, "engineHangs");
  await scene.until("a handover", 30, () => cluster.leader?.name !== home);
  await scene.wait(5);
  await cluster.sim.finish(cluster.managerOf(cluster.leader!)!.transferLeadership());
  await untilOn(standby, 45);

  t.deepEqual(ledger.losses, []);
});

test.serial("lost home: the advice names a standby that is down too", async (t) => {
  const scene = await Scene.up();
  const { hostname } = await scene.status();

  for (const host of [scene.home, hostname]) scene.machine(host).losePower();
  await scene.advance(40_000);

  t.regex(
    await scene.volumes.explain("db"),
    new RegExp(`copy on ${hostname}: bring that node back`),
  );
});

test.serial(
  "failing starts: a database moves on from the standby that it switched to",
  async (t) => {
    const { scene, ledger, home, standby, third, untilOn } = await withDatabase(THREE_MANAGERS);

    scene.sicken(standby, "startsFail");
    scene.sicken(home, "mtuHole");
    await untilOn(third, 70);

    t.deepEqual(ledger.failovers, []);
  },
);

test.serial("paused standby: it is replaced once the home is unfit", async (t) => {
  const { scene, volumes, ledger, home, standby, third, untilOn } =
    await withDatabase(THREE_MANAGERS);
  await volumes.setAvailability(standby, NodeSpec_Availability.PAUSE);

  scene.sicken(home, "dataCut");
  await untilOn(third, 60);

  t.deepEqual(ledger.losses, []);
});

test.serial("read-only pool: its copy stays current while Skein only reports", async (t) => {
  const { scene, volumes, ledger, home, standby, untilOn } = await withDatabase(THREE_MANAGERS);
  const setMode = (mode: string) =>
    volumes.setClusterLabels({ [LABELS.sickHosts.key]: mode, [LABELS.volumes.key]: "home" });
  await setMode("report");
  scene.sicken(home, "dataDiskReadOnly");
  await scene.wait(90);

  await setMode("heal");
  await untilOn(standby, 45);

  t.is(ledger.failovers.length, 1);
});

test.serial("empty unfit node: it yields its turn to a home, and gets no visitors", async (t) => {
  const { scene, cluster, home, standby, third, untilOn } = await withDatabase({
    managers: 1,
    workers: 3,
  });
  scene.sicken(third, "mtuHole");
  await scene.untilVerdict(third, "unfit", 40);

  scene.sicken(home, "dataDiskReadOnly");
  await scene.untilVerdict(home, "anotherUnfit", 25);
  await untilOn(standby, 90);
  await scene.wait(45);

  t.is(scene.finding(home)?.verdict, "unfit");
  const node = cluster.view((tx) => tx.nodes.get(scene.idOf(third))!);
  const nodes = { all: () => [{ ...node, status: { ...node.status, addr: "192.0.2.1" } }] };
  const listed = cluster.view(({ services, tasks }) => entryCandidates({ nodes, services, tasks }));
  t.like(listed, [{ obstacle: "unfit" }]);
});

test.serial(
  "hung engine: the database serves during its last lease, while rounds work",
  async (t) => {
    const { scene, cluster, home } = await withDatabase(THREE_MANAGERS);
    const { id: taskId, nodeId } = scene.wanted("db")[0]!;
    const endpoint = makeOverlayEndpoint({ taskId, nodeId, serving: true });
    const isUsed = (): boolean => cluster.view((tx) => withLastResort(tx, endpoint)!.isLastResort);
    scene.sicken(home, "engineHangs");
    await scene.untilVerdict(home, "unfit", 30);
    await scene.wait(6);
    t.true(isUsed());

    scene.sicken(home, "dataDiskReadOnly");
    await scene.until("its traffic to end", 10, () => !isUsed());
  },
);

test.serial(
  "closed managers' port: the home is reported as running, until it is off",
  async (t) => {
    const { scene, cluster, volumes, home } = await withDatabase(THREE_MANAGERS, "manual");

    scene.sicken(home, "controlCut");
    await scene.untilVerdict(home, "minor", 30);

    const text = await volumes.explain("db");
    t.regex(text, /still answers other nodes.*would lose their writes.*TCP 2377/);
    t.notRegex(text, /or restore its network/);
    t.regex((await volumes.volume("data"))!.standby!.problem, /is still running/);
    cluster.machine(home).losePower();
    await scene.untilVerdict(home, undefined, 15);
    t.is(scene.accused.size, 0);
  },
);
