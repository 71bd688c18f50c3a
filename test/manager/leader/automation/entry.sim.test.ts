import test from "ava";
import type { WriteTx } from "../../../../src/manager/store/store.ts";
import { storedEntryList } from "../../../../src/manager/replicated-store/records/entry-records.ts";
import {
  Mount_Type,
  NodeSpec_Availability,
  TaskState,
  makeMount,
  makeReplicatedService,
} from "../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { heldSpec } from "../../../../src/model/node/hold.ts";
import { withStop, withoutStop } from "../../../../src/model/task/stopped.ts";
import { entryMetrics } from "../../../../src/node/monitor/entry-metrics.ts";
import { never } from "../../../board/scene.ts";
import { labelled, withContainer } from "../../../random-runs/mixed/scene.ts";
import { ENTRY_JOB, entryVariableOf } from "../../../support/entry.ts";
import { MINUTE, withSchedule } from "../../support/job-scene.ts";
import { STACK_LABEL } from "../../../../src/model/labels/stack-labels.ts";
import { confinedTx } from "../../../../src/manager/access/confined-tx.ts";
import { requestRun } from "../../../../src/manager/control-api/services/jobs.ts";
import { newService } from "../../../../src/manager/control-api/services/services.ts";
import { A, B, C, EntryScene } from "./entry-scene.ts";

const deployed = async (): Promise<EntryScene> => (await EntryScene.up()).deploy();
const withdrawn = labelled({ [LABELS.entryWithdrawn.key]: "true" });

test.serial("entry: the list is stored only while a job uses it", async (t) => {
  const scene = await EntryScene.up();
  t.deepEqual(
    [scene.store.view(storedEntryList), scene.status().addresses],
    [undefined, [A, B, C]],
  );
  await scene.deploy(withContainer({ env: ["SKEIN_ENTRY=forged"] })(ENTRY_JOB));
  t.deepEqual(scene.jobTasks()[0]?.spec.container?.env, [`SKEIN_ENTRY=${A} ${B} ${C}`]);
  t.regex(
    await scene.explain(),
    /runs when the entry addresses change.* has applied the addresses/,
  );
  await scene.sim.advance(10 * MINUTE);
  t.is(scene.summary(), "1 succeeded");

  await scene.sim.finish(scene.store.update((tx) => tx.remove("service", scene.id)));
  await scene.sim.advance(2000);
  t.is(scene.store.view(storedEntryList), undefined);
});

test.serial("entry: a short outage changes nothing, and a flapping node stays out", async (t) => {
  const scene = await deployed();
  const outage = async (downMs: number, upMs: number): Promise<void> => {
    await scene.killNode("n1");
    await scene.sim.advance(downMs);
    await scene.reviveNode("n1");
    await scene.sim.advance(upMs);
  };
  await outage(4000, 10_000);
  t.is(scene.inputs(), "1 2 3");
  await outage(6000, 50_000);
  await outage(1000, 50_000);
  t.is(scene.inputs(), "1 2 3, 2 3");
  await scene.sim.advance(15_000);
  t.is(scene.inputs(), "1 2 3, 2 3, 2 3 1");
});

test.serial("entry: a drain, a hold or a label acts at once, and a pause does not", async (t) => {
  const scene = await deployed();
  await scene.change("n1", (spec) => ({ ...spec, availability: NodeSpec_Availability.PAUSE }));
  await scene.change("n3", labelled({ [LABELS.entry.key]: `${C},2001:DB8::3` }));
  await scene.change("n1", (spec) => ({ ...spec, availability: NodeSpec_Availability.DRAIN }));
  await scene.change("n2", heldSpec);
  t.is(scene.inputs(), "1 2 3, 1 2 3 2001:db8::3, 2 3 2001:db8::3, 3 2001:db8::3");
});

test.serial("entry: the last node stays until another is up, which is added at once", async (t) => {
  const scene = await deployed();
  for (const id of ["n1", "n2", "n3"]) {
    await scene.killNode(id);
    await scene.sim.advance(10_000);
  }
  t.deepEqual(scene.status().addresses, [C]);
  t.is(scene.status().nodes[0]?.reason, "it is down, but no other node qualifies");
  await scene.reviveNode("n1");
  await scene.sim.advance(2000);
  t.is(scene.inputs(), "1 2 3, 2 3, 3, 1");
});

test.serial("entry: a node leaves without a healthy proxy, unless no node has one", async (t) => {
  const scene = await deployed();
  scene.agents.shouldReject = ({ serviceId }) => serviceId === "proxy";
  await scene.enableProxy();
  await scene.sim.advance(20_000);
  t.is(scene.inputs(), "1 2 3");

  scene.agents.shouldReject = ({ serviceId, nodeId }) => serviceId === "proxy" && nodeId === "n2";
  await scene.sim.advance(2 * MINUTE);
  t.deepEqual(scene.status().addresses.toSorted(), [A, C]);
  t.is(scene.status().nodes.at(-1)?.reason, "it runs no healthy proxy");
});

test.serial("entry: a newer list replaces the run, which stops before the next", async (t) => {
  const scene = await EntryScene.up();
  scene.exit = undefined;
  await scene.deploy();
  const { nodeId } = scene.running(scene.id)[0]!;
  scene.agents.unplug(nodeId);
  for (const id of ["n1", "n2"]) await scene.change(id, withdrawn);
  t.is(scene.summary(), "1 replaced");

  scene.agents.plugIn(nodeId);
  await scene.sim.advance(2000);
  t.is(scene.inputs(), "1 2 3, 3");
  t.deepEqual(scene.running(scene.id).map(entryVariableOf), [C]);
});

test.serial("entry: failures are retried with backoff, and reported until a success", async (t) => {
  const scene = await EntryScene.up();
  const outdated = (): unknown => scene.store.view((tx) => entryMetrics(tx, 9)[1]?.samples[0]?.[1]);
  const titles = async () =>
    (await scene.problems()).map(({ title }) => title).filter((each) => each.includes("A run"));
  scene.exit = TaskState.FAILED;
  await scene.deploy();
  await scene.sim.advance(200_000);
  const pauses = scene.starts
    .slice(1)
    .map((run, at) => run.startedMs - scene.starts[at]!.startedMs);
  t.deepEqual(
    pauses.map((ms) => Math.floor(ms / 1000)),
    [2, 4, 8, 16, 32, 60, 60],
  );
  t.deepEqual([await titles(), outdated()], [["A run of backup failed"], 1]);

  scene.exit = TaskState.COMPLETE;
  await scene.sim.advance(MINUTE);
  t.deepEqual([await titles(), outdated()], [[], 0]);
});

test.serial("entry: a run that hangs, or whose node fails, is repeated", async (t) => {
  const scene = await EntryScene.up();
  scene.exit = undefined;
  await scene.deploy();
  await scene.sim.advance(2 * MINUTE + 5000);
  await scene.killNode(scene.running(scene.id)[0]!.nodeId);
  await scene.sim.advance(1000);
  t.regex(
    scene
      .runs()
      .map(({ reason }) => reason)
      .join("; "),
    /^it reached its time limit of 2 min; its node host-n\d is down$/,
  );
  scene.exit = TaskState.COMPLETE;
  await scene.sim.advance(10_000);
  t.like(scene.status(), { jobs: [{ isApplied: true }] });
});

test.serial("entry: an edit, a request and a schedule each run with the addresses", async (t) => {
  const scene = await deployed();
  await scene.edit(withContainer({ env: ["ZONE=other"] }));
  await scene.sim.advance(2000);
  await scene.request();
  await scene.sim.advance(2000);
  t.is(scene.inputs(), "1 2 3, 1 2 3, 1 2 3");
  await scene.edit((spec) => withSchedule(spec, { "": "* * * * *" }));
  await scene.sim.advance(MINUTE);
  t.deepEqual(new Set(scene.jobTasks().map(entryVariableOf)), new Set([`${A} ${B} ${C}`]));
  t.is(scene.starts.length, 5);
});

test.serial("entry: a stopped job does not run, and catches up when it starts", async (t) => {
  const scene = await deployed();
  await scene.edit(withStop);
  await scene.change("n1", withdrawn);
  t.is(scene.waitOf("n1"), "backup has not removed its address: it is stopped");
  await scene.edit(withoutStop);
  await scene.sim.advance(2000);
  t.is(scene.inputs(), "1 2 3, 2 3");
});

test.serial("entry: no run starts before a node has an address", async (t) => {
  const scene = await EntryScene.up();
  for (const id of ["n1", "n2", "n3"])
    await scene.change(id, labelled({ [LABELS.entry.key]: "off" }));
  await scene.deploy();
  await scene.request();
  await scene.sim.advance(MINUTE);
  t.deepEqual(scene.jobTasks(), []);
  t.regex(await scene.explain(), /No node has qualified/);
  await scene.change("n2", labelled({ [LABELS.entry.key]: B }));
  t.is(scene.inputs(), "2");
});

test.serial("entry: a withdrawn node waits for the job and then for its clients", async (t) => {
  const scene = await deployed();
  t.is(scene.waitOf("n1"), "it is still on the entry list");
  scene.exit = undefined;
  await scene.change("n1", withdrawn);
  t.regex(scene.waitOf("n1")!, /has not removed its address: run 2 .* in progress/);
  await scene.finishTasks();
  await scene.sim.advance(40_000);
  // A later change does not start the wait again.
  await scene.change("n2", withdrawn);
  t.regex(scene.waitOf("n1")!, /has removed its address, which clients may use for up to 1 min/);
  await scene.sim.advance(20_000);
  t.deepEqual([scene.waitOf("n1"), scene.waitOf("n2") === ""], ["", false]);

  await scene.change("n3", withdrawn);
  t.deepEqual([scene.status().addresses, scene.waitOf("n3")], [[C], ""]);
});

test.serial("entry: a job that would depend on one host is refused", async (t) => {
  const scene = await EntryScene.up();
  const mounts = [makeMount({ type: Mount_Type.VOLUME, source: "state", target: "/state" })];
  const replicated = makeReplicatedService({ replicas: 1 });
  for (const [fields, message] of [
    [withContainer({ image: "dns:local" })(ENTRY_JOB), /image must be in the cluster's store/],
    [withContainer({ mounts })(ENTRY_JOB), /cannot mount a volume/],
    [{ replicatedJob: undefined, replicated }, /only a job can have it/],
  ] as const)
    await t.throwsAsync(scene.deploy(fields), { message });
});

test.serial("entry: a deployer can neither create, run nor remove such a job", async (t) => {
  const scene = await EntryScene.up();
  const annotations = { ...ENTRY_JOB.annotations, name: "shop_dns" };
  const spec = labelled({ [STACK_LABEL]: "shop" })({ ...ENTRY_JOB, annotations });
  const job = newService("dns", spec, 0);
  await scene.createService(job);
  await scene.sim.advance(2000);
  const writes: readonly ((tx: WriteTx) => unknown)[] = [
    (tx) => tx.create("service", { ...job, id: "other" }),
    (tx) => requestRun(tx, { serviceId: job.id, replace: false }, "token:ci"),
    (tx) => tx.remove("service", job.id),
  ];
  for (const write of writes) {
    const done = scene.store.update((tx) =>
      write(confinedTx(tx, { stacks: ["shop"] }, "token:ci")),
    );
    await t.throwsAsync(scene.sim.finish(done), { message: /skein\.run-on/ });
  }
});

for (const [fault, exit] of [
  ["fails", TaskState.FAILED],
  ["hangs", undefined],
] as const) {
  test.serial(`entry: a run that ${fault} on one node is repeated on another`, async (t) => {
    const scene = await EntryScene.up();
    let brokenId: string | undefined;
    scene.agents.exitState = ({ nodeId }) => (nodeId === (brokenId ??= nodeId) ? exit : scene.exit);
    await scene.deploy();
    await scene.sim.advance(10 * MINUTE);
    t.is(scene.summary(), "1 failed, 2 succeeded");
  });
}

test.serial(
  "entry: a job that has failed or stopped since its success is not applied",
  async (t) => {
    const scene = await deployed();
    const isAppliedAfter = async (change: Promise<unknown>) => {
      await change;
      await scene.sim.advance(10_000);
      return scene.status().jobs[0]?.isApplied;
    };
    scene.exit = TaskState.FAILED;
    t.false(await isAppliedAfter(scene.request()));
    t.true(await isAppliedAfter(scene.finishTasks()));
    t.false(await isAppliedAfter(scene.edit(withStop)));
  },
);

test.serial(
  "entry: the wait for clients ends although the history has dropped the run",
  async (t) => {
    const scene = await deployed();
    await scene.edit(
      labelled({ [LABELS.entryWait.key]: "10m", [LABELS.schedule.key]: "* * * * *" }),
    );
    await scene.change("n1", withdrawn);
    await scene.sim.advance(9 * MINUTE);
    t.regex(scene.waitOf("n1")!, /clients may use/);
    await scene.sim.advance(MINUTE);
    t.is(scene.waitOf("n1"), "");
  },
);

test.serial("entry: the board does not drain a node whose proxy has visitors", async (t) => {
  const scene = await deployed();
  const drain = async (): Promise<string> => {
    const action = { kind: "drain", id: "n1" } as const;
    const { version } = await scene.sim.finish(scene.board.plan(action, never));
    return scene.board.run({ ...action, version }, never, () => Promise.reject(new Error("sent")));
  };
  await t.throwsAsync(drain, { message: "sent" });
  await scene.enableProxy();
  await scene.sim.advance(2 * MINUTE);
  await t.throwsAsync(drain, { message: /Run "skein node update --availability drain host-n1"/ });
  await scene.change("n1", withdrawn);
  await scene.sim.advance(MINUTE);
  await t.throwsAsync(drain, { message: "sent" });
});
