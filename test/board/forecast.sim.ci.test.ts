import test from "ava";
import type { NodeFailure, RiskReport } from "../../src/model/board/risks.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { runLine } from "../features/volumes/command-line.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import { ENTRY_JOB, dnsRecordOf, publicAddressOf, storeEntryImage } from "../support/entry.ts";
import { boardOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

const CREATE = "skein service create --detach --no-resolve-image --name";
const STANDBY = { labels: { [LABELS.standby.key]: "auto" } };

function reportOf({ cluster }: VolumeScene): Promise<RiskReport> {
  return cluster.sim.finish(boardOf(cluster).risks(never));
}

async function failureOf(scene: VolumeScene, host: string): Promise<NodeFailure> {
  return (await reportOf(scene)).nodes.find(({ name }) => name === host)!;
}

async function run({ cluster }: VolumeScene, command: string): Promise<void> {
  await runLine(cluster, command.replace("service update", "$& --detach").replaceAll("'", ""));
  await cluster.sim.advance(8000);
}

test.serial(
  "risks: an entry job that is tied to the failing host keeps its visitors",
  async (t) => {
    const scene = await VolumeScene.up(1, { networkDrivers: ["overlay"] });
    const { cluster } = scene;
    const record = dnsRecordOf(cluster);
    for (const host of ["w1", "w2"])
      await scene.labelNode(host, { [LABELS.entry.key]: publicAddressOf(cluster, host) });
    await cluster.sim.finish(cluster.managers[0]!.store.update(storeEntryImage));
    await scene.do(() => cluster.operator.call(ControlService.CreateService, { spec: ENTRY_JOB }));
    await run(scene, `${CREATE} web -p 80:80 busybox`);
    await run(scene, "skein service update --constraint-add node.hostname==w1 dns");

    t.is((await failureOf(scene, "w2")).notes.at(-1), "dns sends visitors to the other nodes.");
    const { keepsEntry, notes } = await failureOf(scene, "w1");
    t.false(keepsEntry);
    t.is(notes.at(-1), "Visitors are still sent to it, because dns can run on no other node.");

    const risk = (await reportOf(scene)).risks.find(({ key }) => key === "entry:dns");
    t.is(risk?.title, "dns cannot run if w1 fails");
    await run(scene, risk!.command!);
    t.is((await failureOf(scene, "w1")).notes.at(-1), "dns sends visitors to the other nodes.");
    await scene.lose("w1");
    t.is(record.writes.at(-1), publicAddressOf(cluster, "w2"));
  },
);

test.serial(
  "risks: a cluster's patience that delays a failover is named, and opens no risk",
  async (t) => {
    const scene = await VolumeScene.up();
    await scene.create("db", ["data"], STANDBY);
    const [home, { risks }] = [scene.hostOf("db"), await reportOf(scene)];
    const usual = await failureOf(scene, home);

    await run(scene, "skein swarm update --patience 1m");

    const { services, notes } = await failureOf(scene, home);
    t.true(services[0]!.awayMs! > 60_000);
    t.regex(notes[0]!, /^The cluster's patience of .* delays the failover of db\./);
    t.is((await reportOf(scene)).risks.length, risks.length);
    await run(scene, /"(.*)"/.exec(notes[0]!)![1]!);
    await scene.cluster.sim.advance(60_000);
    t.like(await failureOf(scene, home), { services: usual.services, notes: usual.notes });
  },
);
