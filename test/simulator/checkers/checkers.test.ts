import test from "ava";
import {
  TaskState,
  makeContainerSpec,
  makeJobStatus,
  makeReplicatedJob,
  makeReplicatedService,
  makeRestartPolicy,
  makeSecret,
  makeSecretReference,
  makeSecretSpec,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  makeVersion,
  type Secret,
  type Task,
} from "../../../src/model/generated/types.ts";
import type { TaskFile } from "../../../src/model/task/task-file.ts";
import { MemoryStore } from "../../support/memory-store.ts";
import { DependencyStore } from "../../../src/worker/agent/tasks/dependency-store.ts";
import { DataChecker } from "./data.ts";
import { HistoryChecker } from "./history.ts";
import { JobChecker } from "./jobs.ts";
import { LeaderChecker } from "./leaders.ts";
import { TaskChecker } from "./tasks.ts";

/** A store whose commits are checked as they happen. */
function checkedStore(data = new DataChecker()): MemoryStore {
  const store = new MemoryStore();
  const history = new HistoryChecker();
  history.witness(new TaskChecker().onCommit);
  history.witness(new JobChecker((taskId) => taskId !== "liar").onCommit);
  history.witness(data.onCommit);
  history.follow("m1", store);
  return store;
}

function task(id: string, fields: Partial<Task> & { readonly state?: TaskState } = {}): Task {
  const { state = TaskState.NEW, ...rest } = fields;
  return makeTask({
    id,
    serviceId: "s",
    slot: 1,
    desiredState: TaskState.RUNNING,
    status: makeTaskStatus({ state }),
    ...rest,
  });
}

function withTask(fields: Parameters<typeof task>[1] = {}): MemoryStore {
  const store = checkedStore();
  store.write((tx) => tx.create("task", task("t", fields)));
  return store;
}

/** Creates a store with a job in its first iteration: two completions, one task at a time. */
function withJob(...tasks: readonly Task[]): MemoryStore {
  const store = checkedStore();
  const replicatedJob = makeReplicatedJob({ totalCompletions: 2, maxConcurrent: 1 });
  const spec = makeServiceSpec({ replicatedJob });
  const jobStatus = makeJobStatus({ jobIteration: makeVersion() });
  store.write((tx) => tx.create("service", makeService({ id: "s", spec, jobStatus })));
  for (const one of tasks) store.write((tx) => tx.create("task", one));
  return store;
}

function jobTask(id: string, fields: Parameters<typeof task>[1] = {}): Task {
  const { COMPLETE: desiredState } = TaskState;
  return task(id, { slot: 0, jobIteration: makeVersion(), nodeId: "n", desiredState, ...fields });
}

const completed = (id: string, fields: Parameters<typeof task>[1] = {}): Task =>
  jobTask(id, { state: TaskState.COMPLETE, ...fields });

function failed(id: string): Task {
  const { FAILED: state, SHUTDOWN: desiredState } = TaskState;
  return { ...jobTask(id, { state, desiredState }), spec: oneRetrySpec };
}

const oneRetrySpec = makeTaskSpec({ restart: makeRestartPolicy({ maxAttempts: 1 }) });

function secret(text: string): Secret {
  const spec = makeSecretSpec({ data: new TextEncoder().encode(text) });
  return makeSecret({ id: "pass", spec });
}

const specWithSecret = makeTaskSpec({
  container: makeContainerSpec({ secrets: [makeSecretReference({ secretId: "pass" })] }),
});

/** A store with a secret and a service that uses it. */
function withSecret(data = new DataChecker()): MemoryStore {
  const store = checkedStore(data);
  store.write((tx) => tx.create("secret", secret("sesame")));
  const spec = makeServiceSpec({ task: specWithSecret });
  store.write((tx) => tx.create("service", makeService({ id: "s", spec })));
  return store;
}

const VIOLATIONS: Readonly<
  Record<string, readonly [() => MemoryStore, (store: MemoryStore) => void, RegExp]>
> = {
  "an observed state that moves backwards": [
    () => withTask({ state: TaskState.RUNNING, nodeId: "n" }),
    (store) =>
      store.write((tx) => tx.update("task", task("t", { state: TaskState.STARTING, nodeId: "n" }))),
    /observed starting after running/,
  ],
  "a desired state that moves backwards": [
    () => withTask({ desiredState: TaskState.SHUTDOWN }),
    (store) => store.write((tx) => tx.update("task", task("t"))),
    /desired running after shutdown/,
  ],
  "a task that moves to another node": [
    () => withTask({ nodeId: "n1" }),
    (store) => store.write((tx) => tx.update("task", task("t", { nodeId: "n2" }))),
    /moved from n1 to n2/,
  ],
  "a running task without a node": [
    () => withTask(),
    (store) => store.write((tx) => tx.update("task", task("t", { state: TaskState.RUNNING }))),
    /running on no node/,
  ],
  "a removed task that comes back": [
    () => {
      const store = withTask();
      store.write((tx) => tx.remove("task", "t"));
      return store;
    },
    (store) => store.write((tx) => tx.create("task", task("t"))),
    /removed before/,
  ],
  "more active tasks than replicas": [
    () => {
      const store = checkedStore();
      const spec = makeServiceSpec({ replicated: makeReplicatedService({ replicas: 1 }) });
      store.write((tx) => tx.create("service", makeService({ id: "s", spec })));
      store.write((tx) => tx.create("task", task("a")));
      return store;
    },
    (store) => store.write((tx) => tx.create("task", task("b", { slot: 2 }))),
    /2 active tasks in 2 slots for 1 replicas/,
  ],
  "an extra task created together with a replacement": [
    () => {
      const store = checkedStore();
      const spec = makeServiceSpec({ replicated: makeReplicatedService({ replicas: 1 }) });
      store.write((tx) => tx.create("service", makeService({ id: "s", spec })));
      store.write((tx) => tx.create("task", task("a", { state: TaskState.FAILED })));
      return store;
    },
    (store) =>
      store.write((tx) => {
        tx.update("task", { ...tx.tasks.get("a")!, desiredState: TaskState.SHUTDOWN });
        tx.create("task", task("b"));
        tx.create("task", task("c", { slot: 2 }));
      }),
    /2 active tasks in 2 slots for 1 replicas/,
  ],
  "a job that exceeds its concurrency limit": [
    () => withJob(jobTask("a")),
    (store) => store.write((tx) => tx.create("task", jobTask("b", { slot: 1 }))),
    /2 tasks in 2 slots, with a concurrency limit of 1/,
  ],
  "a job slot that is out of range": [
    () => withJob(),
    (store) => store.write((tx) => tx.create("task", jobTask("a", { slot: 2 }))),
    /slot 2 of 2/,
  ],
  "a task for the wrong job iteration": [
    () => withJob(),
    (store) =>
      store.write((tx) =>
        tx.create("task", jobTask("a", { jobIteration: makeVersion({ index: 1 }) })),
      ),
    /created for iteration 1/,
  ],
  "a new task in a completed job slot": [
    () => withJob(completed("a", { desiredState: TaskState.SHUTDOWN })),
    (store) => store.write((tx) => tx.create("task", jobTask("b"))),
    /its slot is already complete/,
  ],
  "the removal of a completed job task": [
    () => withJob(completed("a")),
    (store) => store.write((tx) => tx.remove("task", "a")),
    /a completion is lost/,
  ],
  "a falsely reported completion": [
    () => withJob(jobTask("liar", { state: TaskState.RUNNING })),
    (store) => store.write((tx) => tx.update("task", completed("liar"))),
    /it did not complete/,
  ],
  "a secret that is removed while a service refers to it": [
    () => withSecret(),
    (store) => store.write((tx) => tx.remove("secret", "pass")),
    /refers to secret\/pass, which is missing/,
  ],
  "a secret that changes": [
    () => withSecret(),
    (store) => store.write((tx) => tx.update("secret", secret("other"))),
    /secret\/pass changed/,
  ],
  "more attempts than a job's policy allows": [
    () => withJob(failed("a"), failed("b")),
    (store) => store.write((tx) => tx.create("task", { ...jobTask("c"), spec: oneRetrySpec })),
    /it follows 2 that failed/,
  ],
};

for (const [what, [before, act, message]] of Object.entries(VIOLATIONS)) {
  test(`checkers: detect ${what}`, (t) => {
    const store = before();
    t.throws(() => act(store), { message });
  });
}

test("checkers: accept a normal task lifecycle", (t) => {
  const store = withTask();
  const { PENDING, ASSIGNED, RUNNING, SHUTDOWN } = TaskState;

  t.notThrows(() => {
    store.write((tx) => tx.update("task", task("t", { state: PENDING })));
    for (const state of [ASSIGNED, RUNNING]) {
      store.write((tx) => tx.update("task", task("t", { state, nodeId: "n" })));
    }
    store.write((tx) =>
      tx.update("task", task("t", { state: SHUTDOWN, nodeId: "n", desiredState: SHUTDOWN })),
    );
    store.write((tx) => tx.remove("task", "t"));
  });
});

test("checkers: detect a manager whose commits diverge from the others", (t) => {
  const history = new HistoryChecker();
  const [one, same, other] = [new MemoryStore(), new MemoryStore(), new MemoryStore()];
  history.follow("m1", one);
  history.follow("m2", same);
  history.follow("m3", other);

  one.write((tx) => tx.create("task", task("t")));
  t.notThrows(() => same.write((tx) => tx.create("task", task("t"))));
  t.throws(() => other.write((tx) => tx.create("task", task("u"))), {
    message: /m3 has a different state at 1/,
  });
  t.is(history.lastVersion, 1);
});

test("checkers: detect two leaders in one term", (t) => {
  const leaders = new LeaderChecker();
  leaders.observe("m1", 1);
  leaders.observe("m1", 1);
  leaders.observe("m2", 2);

  t.throws(() => leaders.observe("m3", 2), { message: /Both m2 and m3 lead in term 2/ });
});

test("checkers: detect a secret on the wrong node or with the wrong content", (t) => {
  const data = new DataChecker();
  const store = withSecret(data);
  store.write((tx) => tx.create("task", task("t", { nodeId: "n", spec: specWithSecret })));
  const dependencies = new DependencyStore();
  dependencies.putSecret(secret("sesame"));
  const files = (text: string): ReadonlyMap<string, readonly TaskFile[]> => {
    const mount = { kind: "secret", objectId: "pass", objectName: "pass", name: "pass" } as const;
    const file = { ...mount, target: "/run/secrets/pass", uid: 0, gid: 0, mode: 0o400 };
    return new Map([["t", [{ ...file, data: new TextEncoder().encode(text) }]]]);
  };

  t.notThrows(() => data.check(["n"], files("sesame"), dependencies));
  t.throws(() => data.check(["m"], new Map(), dependencies), {
    message: /no task there ever needed/,
  });
  t.throws(() => data.check(["m"], files("sesame"), undefined), { message: /elsewhere/ });
  t.throws(() => data.check(["n"], files("simsim"), undefined), { message: /wrong data/ });
});
