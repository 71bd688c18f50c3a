import type { Prng } from "../../src/base/prng.ts";
import {
  RestartPolicy_RestartCondition,
  makeAnnotations,
  makeContainerSpec,
  makeGlobalJob,
  makeReplicatedJob,
  makeRestartPolicy,
  makeServiceSpec,
  makeTaskSpec,
  type ReplicatedJob,
  type TaskSpec,
} from "../../src/model/generated/types.ts";
import { durationOf } from "../../src/model/time.ts";
import {
  inspect,
  remove,
  forceUpdate,
  setAvailability,
  onRandomService,
  type Action,
  type Workload,
} from "./workloads.ts";
import { between } from "../support/random.ts";

const REPLICATED = ["job-1", "job-2", "job-3"];
const GLOBAL = ["sweep-1", "sweep-2"];
const MAX_ATTEMPTS = 2;

/**
 * Draws a task that succeeds, is flaky, or always fails. Failing tasks get an attempt limit, so
 * that the job ends.
 */
function randomTaskSpec(prng: Prng): TaskSpec {
  const kind = prng.pick(["good", "good", "flaky", "bad"] as const);
  const ms = String(between(prng, 0, 500));
  const command = { good: ["sleep", ms], flaky: ["flaky", ms], bad: ["sleep", ms, "1"] }[kind];
  const { ANY, ON_FAILURE } = RestartPolicy_RestartCondition;
  return makeTaskSpec({
    container: makeContainerSpec({ image: "busybox", command }),
    restart: makeRestartPolicy({
      condition: prng.pick([ANY, ON_FAILURE]),
      delay: durationOf(prng.pick([0, 100, 500])),
      maxAttempts: kind === "bad" ? between(prng, 1, MAX_ATTEMPTS) : 0,
    }),
  });
}

function randomJobSize(prng: Prng): ReplicatedJob {
  return makeReplicatedJob({
    totalCompletions: between(prng, 0, 6),
    maxConcurrent: between(prng, 1, 4),
  });
}

const createJob: Action["act"] = async (operator, prng) => {
  const annotations = makeAnnotations({ name: prng.pick(REPLICATED) });
  const replicatedJob = randomJobSize(prng);
  await operator.declare(
    makeServiceSpec({ annotations, task: randomTaskSpec(prng), replicatedJob }),
  );
};

const createGlobalJob: Action["act"] = async (operator, prng) => {
  const annotations = makeAnnotations({ name: prng.pick(GLOBAL) });
  const globalJob = makeGlobalJob();
  await operator.declare(makeServiceSpec({ annotations, task: randomTaskSpec(prng), globalJob }));
};

/** Reruns a job with a new spec. */
const change = onRandomService(async (operator, name, prng) => {
  const [task, replicatedJob] = [randomTaskSpec(prng), randomJobSize(prng)];
  await operator.alter(name, (spec) => ({
    ...spec,
    task,
    replicatedJob: spec.replicatedJob && replicatedJob,
  }));
});

/** Creates, reruns and removes jobs while nodes are drained. */
export const JOBS: Workload = [
  { name: "create a job", weight: 4, act: createJob },
  { name: "create a global job", weight: 2, act: createGlobalJob },
  { name: "run again", weight: 3, act: forceUpdate },
  { name: "change", weight: 2, act: change },
  { name: "look", weight: 1, act: inspect },
  { name: "remove", weight: 1, act: remove },
  { name: "availability", weight: 1, act: setAvailability },
];
