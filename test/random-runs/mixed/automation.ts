import type { Prng } from "../../../src/base/prng.ts";
import {
  SCALING_RECORDS,
  rebalanceStateOf,
} from "../../../src/manager/replicated-store/records/balancing-records.ts";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  makeCreateServiceRequest,
  makeRestartPolicy,
  makeServiceSpec,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import {
  ControlService,
  JobsService,
  RebalancingService,
} from "../../../src/wire/generated/services.ts";
import { between } from "../../support/random.ts";
import { mounting } from "../../support/volumes.ts";
import type { Feature } from "./feature.ts";
import { labelled, withContainer, type Scene } from "./scene.ts";
import { ONE_OFF_LEASES } from "../../../src/manager/replicated-store/records/one-off-leases.ts";

const JOB = "report";

export const REBALANCING: Feature = {
  name: "rebalancing",
  setUp: (scene, prng) =>
    scene.labelCluster({
      [LABELS.rebalance.key]: prng.pick(["auto", "manual"]),
      [LABELS.rebalanceAfter.key]: "1s",
    }),
  commands: [
    {
      name: "rebalance",
      weight: 1.5,
      keepsReplicas: true,
      run: ({ operator }) => operator.call(RebalancingService.SetRequested, { isRequested: true }),
    },
  ],
  effects: {
    moves: ({ kind, action, object }) =>
      kind === "task" &&
      action === "create" &&
      LABELS.rebalancedTask.key in object.annotations.labels,
  },
  pending: (tx) =>
    rebalanceStateOf(tx).moves.some(({ state }) => state === "moving")
      ? "a task is being rebalanced"
      : undefined,
};

export const AUTOSCALING: Feature = {
  name: "autoscaling",
  share: 0.5,
  setUp(scene, prng) {
    scene.load = between(prng, 1, 4);
    scene.configure(
      "web",
      labelled({
        [LABELS.scale.key]: "1..4",
        [LABELS.scaleCpu.key]: "1",
        [LABELS.scaleWarmup.key]: "0s",
        [LABELS.scaleDownAfter.key]: "6s",
      }),
    );
  },
  commands: [
    {
      name: "change the load",
      weight: 1,
      run: async (scene, prng) => (scene.load = between(prng, 1, 4)),
    },
  ],
  effects: { steps: (change) => SCALING_RECORDS.isChangedBy(change) },
};

export const SCHEDULES: Feature = {
  name: "schedules",
  share: 0.5,
  setUp({ specs }, prng) {
    const labels = {
      [LABELS.schedule.key]: "*/15 * * * * *",
      [LABELS.scheduleOverlap.key]: prng.pick(["skip", "wait", "replace"]),
      [LABELS.scheduleHistory.key]: "1",
    };
    const { annotations, task } = mounting(JOB, [], { labels });
    const spec = makeServiceSpec({
      annotations,
      task: { ...task, networks: specs.get("db")?.task.networks ?? [] },
      replicatedJob: { maxConcurrent: 1, totalCompletions: 1 },
    });
    specs.set(JOB, withContainer({ command: ["sleep", "2000"] })(spec));
  },
  commands: [
    {
      name: "job run",
      weight: 0.5,
      keepsReplicas: true,
      run: (scene, prng) =>
        scene.operator.call(JobsService.Run, {
          serviceId: scene.service(JOB).id,
          replace: prng.pick([true, false]),
        }),
    },
  ],
  effects: {
    completions: (change) =>
      change.kind === "task" &&
      change.action === "update" &&
      change.object.jobIteration !== undefined &&
      change.object.status.state === TaskState.COMPLETE &&
      change.previous.status.state !== TaskState.COMPLETE,
  },
};

/** The client of each run vanishes, so the leader must remove the job. */
export const ONE_OFF_JOBS: Feature = {
  name: "one-off jobs",
  share: 0.4,
  commands: [
    {
      name: "compose run",
      weight: 0.5,
      keepsReplicas: true,
      mayFailHalfway: true,
      async run(scene: Scene, prng: Prng): Promise<void> {
        const labels = { [LABELS.oneOff.key]: "attached" };
        const { annotations, task } = mounting(scene.unique("db-run-"), [], { labels });
        const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
        const spec = makeServiceSpec({
          annotations,
          task: { ...task, restart, networks: scene.service("db").spec.task.networks },
          replicatedJob: { maxConcurrent: 1, totalCompletions: 1 },
        });
        const { service } = await scene.operator.call(
          ControlService.CreateService,
          makeCreateServiceRequest({ spec }),
        );
        const renewal = { serviceId: service?.id ?? "", isAttached: prng.pick([true, false]) };
        await scene.operator.call(JobsService.Renew, renewal);
      },
    },
  ],
  effects: {
    expiries: (change) => change.action === "remove" && ONE_OFF_LEASES.isChangedBy(change),
  },
  pending: (tx) =>
    tx.services.all().some(({ spec }) => LABELS.oneOff.isSet(spec.annotations.labels))
      ? "a one-off job has not expired"
      : undefined,
};
