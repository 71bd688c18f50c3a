import test from "ava";
import {
  Mount_Type,
  RestartPolicy_RestartCondition,
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeContainerStatus,
  makeDriver,
  makeMount,
  makeMount_VolumeOptions,
  makeRestartPolicy,
  makeVersion,
  type Mount,
  type RestartPolicy,
  type Task,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { durationOf, timestampOf } from "../../../src/model/time.ts";
import {
  canRestartInPlace,
  nextInPlaceStep,
  type EndedTask,
} from "../../../src/worker/task/in-place-restart.ts";
import { task } from "../../support/build.ts";
import { mounting, withDirectory } from "../../support/volumes.ts";

const { NONE, ON_FAILURE, ANY } = RestartPolicy_RestartCondition;
const { COMPLETE, FAILED, SHUTDOWN, READY } = TaskState;
const NOW_MS = 100_000;

interface Options extends NonNullable<Parameters<typeof task>[1]> {
  readonly policy?: Partial<RestartPolicy>;
  readonly mount?: Partial<Mount>;
  readonly labels?: Readonly<Record<string, string>>;
  readonly exitCode?: number;
}

function ended({ policy, mount, labels = {}, exitCode = 1, ...options }: Options = {}): Task {
  const base = task("t1", { state: FAILED, ...options });
  const container = makeContainerSpec({ mounts: mount ? [makeMount(mount)] : [] });
  const restart = policy && makeRestartPolicy({ condition: ANY, ...policy });
  return {
    ...base,
    serviceAnnotations: makeAnnotations({ labels }),
    spec: { ...base.spec, container, restart },
    status: {
      ...base.status,
      timestamp: timestampOf(NOW_MS),
      container: makeContainerStatus({ exitCode }),
    },
  };
}

function decide(subject: Task, facts: Partial<EndedTask> = {}): ReturnType<typeof nextInPlaceStep> {
  return nextInPlaceStep({
    task: subject,
    permit: { count: 0, timesMs: [] },
    slotTasks: [],
    externalVolumes: [],
    endedForMs: 60_000,
    leaderlessForMs: 60_000,
    wallMs: NOW_MS,
    ...facts,
  });
}

test("restart in place: excludes jobs, at-most-one tasks, attachments and the condition none", (t) => {
  const tasks = [
    ended(),
    { ...ended(), jobIteration: makeVersion() },
    ended({ labels: { [LABELS.atMostOne.key]: "true" } }),
    ended({ serviceId: "" }),
    ended({ policy: { condition: NONE } }),
  ];
  t.deepEqual(tasks.map(canRestartInPlace), [true, false, false, false, false]);
});

test("restart in place: waits for the delay, and for an election", (t) => {
  const after = (ms: number): Task => ended({ policy: { delay: durationOf(ms) } });
  t.like(decide(ended(), { endedForMs: 1000 }), { kind: "wait", inMs: 4000 });
  t.like(decide(after(20_000), { endedForMs: 0 }), { kind: "wait", inMs: 20_000 });
  t.like(decide(after(0), { endedForMs: 0 }), { kind: "wait", inMs: 1000 });
  t.like(decide(after(0), { leaderlessForMs: 2000 }), { kind: "wait", inMs: 3000 });
});

test("restart in place: follows the restart condition", (t) => {
  const policy = { condition: ON_FAILURE };
  const labels = { [LABELS.composeScript.key]: "true" };
  t.is(decide(ended({ state: COMPLETE })).kind, "restart");
  t.is(decide(ended({ state: SHUTDOWN })).kind, "refuse");
  t.is(decide(ended({ policy })).kind, "restart");
  t.is(decide(ended({ policy, state: COMPLETE })).kind, "refuse");
  t.is(decide(ended({ policy, labels })).kind, "refuse");
  t.is(decide(ended({ policy, labels, exitCode: 137 })).kind, "restart");
});

test("restart in place: counts its own attempts and earlier tasks, within the window", (t) => {
  const limited = ended({ policy: { maxAttempts: 2 } });
  const windowed = ended({ policy: { maxAttempts: 2, window: durationOf(10_000) } });
  const [once, twice] = [[1000], [1000, 95_000]].map((timesMs) => ({
    permit: { count: timesMs.length, timesMs },
  }));
  t.like(decide(limited, once), { permit: { count: 2, timesMs: [1000, NOW_MS] } });
  t.is(decide(limited, twice).kind, "refuse");
  t.is(decide(limited, { ...once, slotTasks: [ended()] }).kind, "refuse");
  t.is(decide(limited, { ...once, slotTasks: [ended({ version: 2 })] }).kind, "restart");
  t.like(decide(windowed, twice), { permit: { count: 3, timesMs: [95_000, NOW_MS] } });
});

test("restart in place: yields to another live task of the slot", (t) => {
  t.is(decide(ended(), { slotTasks: [task("t2", { state: READY })] }).kind, "refuse");
});

const VOLUME = { type: Mount_Type.VOLUME, source: "db" };
const BIND = { type: Mount_Type.BIND, source: "/srv/db" };
const NFS = {
  ...VOLUME,
  volumeOptions: makeMount_VolumeOptions({
    driverConfig: makeDriver({ options: { type: "nfs" } }),
  }),
};
const on = (constraint: string): Options => ({ placement: { constraints: [constraint] } });

for (const [name, options, kind] of [
  ["a local volume", { mount: VOLUME }, "restart"],
  ["an anonymous volume", { mount: { ...VOLUME, source: "" } }, "restart"],
  ["a volume with options", { mount: NFS }, "refuse"],
  ["an anonymous volume with options", { mount: { ...NFS, source: "" } }, "refuse"],
  ["a bind mount", { mount: BIND }, "refuse"],
  ["a read-only bind mount", { mount: { ...BIND, readonly: true } }, "restart"],
  ["a socket", { mount: { ...BIND, source: "/run/docker.sock" } }, "restart"],
  ["a global task's bind mount", { mount: BIND, slot: 0 }, "restart"],
  ["a bind mount on a named node", { mount: BIND, ...on("node.hostname == a") }, "restart"],
  ["a bind mount on any other node", { mount: BIND, ...on("node.id!=a") }, "refuse"],
  ["a bind mount on labelled nodes", { mount: BIND, ...on("node.labels.db==a") }, "refuse"],
] as const) {
  test(`restart in place: the decision for ${name} is to ${kind}`, (t) => {
    t.is(decide(ended(options)).kind, kind);
  });
}

test("restart in place: refuses a volume that was created by hand with options", (t) => {
  t.is(decide(ended({ mount: VOLUME }), { externalVolumes: ["db"] }).kind, "refuse");
});

test("restart in place: accepts a directory only while its home binds the service", (t) => {
  const { task: spec } = withDirectory(mounting("db", []), "files", "/srv/files");
  t.is(decide({ ...ended(), spec }).kind, "restart");
  t.is(decide({ ...ended({ labels: { [LABELS.volumes.key]: "any" } }), spec }).kind, "refuse");
});
