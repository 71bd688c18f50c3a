import test from "ava";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  makeContainerSpec,
  makeFileTarget,
  makeMount,
  makeRestartPolicy,
  makeSecret,
  makeSecretReference,
  makeTaskSpec,
  Mount_Type,
  type RestartPolicy,
} from "../../../src/model/generated/types.ts";
import { hasStopped } from "../../../src/model/status/stored-texts.ts";
import type { Scene } from "../../manager/dispatcher/scene.ts";
import { task } from "../../support/build.ts";
import { setDesiredState, startCluster, stateOf, untilState } from "./fixtures.ts";
import type { WorkerHost } from "./scene.ts";

const { ASSIGNED, RUNNING, FAILED, SHUTDOWN } = TaskState;
/** Longer than the restart delay and the wait for an election. */
const OUTAGE_MS = 15_000;

interface Database {
  readonly scene: Scene;
  readonly worker: WorkerHost;
  readonly setLeader: (isUp: boolean) => void;
  readonly crash: () => Promise<void>;
}

/** Runs the task `db`, which has a volume and a secret. No orchestrator replaces it. */
async function startDatabase(
  policy: Partial<RestartPolicy> = {},
  command: readonly string[] = [],
): Promise<Database> {
  const { scene, worker } = await startCluster();
  const container = makeContainerSpec({
    command,
    mounts: [makeMount({ type: Mount_Type.VOLUME, source: "db", target: "/db" })],
    secrets: [makeSecretReference({ secretId: "key", file: makeFileTarget({ name: "key" }) })],
  });
  const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.ANY, ...policy });
  const spec = makeTaskSpec({ container, restart });
  await scene.store.write((tx) => {
    tx.create("secret", makeSecret({ id: "key" }));
    tx.create("task", { ...task("db", { nodeId: "n1", state: ASSIGNED }), spec });
  });
  await untilState(scene, "db", RUNNING, 60_000);
  return {
    scene,
    worker,
    setLeader: (isUp) => scene.network.links.setUp("m1", isUp),
    async crash() {
      worker.engine.endContainer("db", 7);
      await scene.sim.advance(OUTAGE_MS);
    },
  };
}

test.serial("no leader: a crashed container restarts, and the task reports it later", async (t) => {
  const { scene, worker, setLeader, crash } = await startDatabase();
  setLeader(false);
  await crash();
  await crash();
  t.deepEqual(worker.running, ["db"]);

  worker.process.kill();
  setLeader(true);
  await worker.start();
  await scene.sim.advance(OUTAGE_MS);

  t.like(scene.task("db").status, {
    state: RUNNING,
    message: "started",
    err: "restarted in place without a leader 2 times, last after: task: non-zero exit (7)",
  });
  t.deepEqual(worker.running, ["db"]);
});

test.serial(
  "no leader: with a leader, the task fails and keeps no files once retired",
  async (t) => {
    const { scene, worker, crash } = await startDatabase();
    await crash();
    t.deepEqual([stateOf(scene, "db"), worker.running], [FAILED, []]);

    await setDesiredState(scene, "db", SHUTDOWN);
    await scene.sim.advance(1_000);
    t.is(worker.engine.files.size + worker.engine.restartPermits.size, 0);
  },
);

for (const when of ["before", "while"] as const) {
  test.serial(
    `no leader: a container restarts that crashed ${when} the daemon was down`,
    async (t) => {
      const { scene, worker, setLeader } = await startDatabase();
      setLeader(false);
      if (when === "before") worker.engine.endContainer("db", 7);
      await scene.sim.advance(1_000);
      worker.process.kill();
      worker.engine.endContainer("db", 7);

      await worker.start();
      await scene.sim.advance(OUTAGE_MS);

      t.deepEqual(worker.running, ["db"]);
    },
  );
}

test.serial("no leader: nothing restarts after a reboot", async (t) => {
  const { scene, worker, setLeader } = await startDatabase();
  await scene.sim.advance(OUTAGE_MS);
  setLeader(false);
  worker.process.kill();
  worker.engine.losePower();

  await worker.start();
  await scene.sim.advance(OUTAGE_MS);

  t.deepEqual(worker.running, []);
});

test.serial("no leader: a stopped task stays stopped if the journal has missed that", async (t) => {
  const { scene, worker, setLeader } = await startDatabase();
  await scene.sim.advance(1_000);
  const journal = new Map(worker.disk.contents);
  await setDesiredState(scene, "db", SHUTDOWN);
  await untilState(scene, "db", SHUTDOWN);
  setLeader(false);
  worker.process.kill();
  await scene.sim.advance(1_000);
  worker.disk.put(journal);

  await worker.start();
  await scene.sim.advance(OUTAGE_MS);

  t.deepEqual(worker.running, []);
});

test.serial("no leader: a failure that the leader stored restarts until it is back", async (t) => {
  const { scene, worker, setLeader } = await startDatabase();
  worker.engine.endContainer("db", 7);
  await untilState(scene, "db", FAILED);
  setLeader(false);
  await scene.sim.advance(OUTAGE_MS);
  t.deepEqual(worker.running, ["db"]);

  // The successor must wait, although the store says that its predecessor has ended.
  const successor = {
    ...task("next", { nodeId: "n1", state: ASSIGNED }),
    spec: scene.task("db").spec,
  };
  await scene.store.write((tx) => tx.create("task", successor));
  const atStart: unknown[] = [];
  worker.engine.onStart = ({ id }) => atStart.push(id, worker.running);
  setLeader(true);
  await untilState(scene, "next", RUNNING, 30_000);

  t.deepEqual(atStart, ["next", []]);
  t.deepEqual([...worker.engine.files.keys()], ["next"]);
});

test.serial(
  "no leader: the attempts are limited, also across restarts of the daemon",
  async (t) => {
    const { scene, worker, setLeader, crash } = await startDatabase({ maxAttempts: 1 });
    setLeader(false);
    await crash();
    t.deepEqual(worker.running, ["db"]);
    worker.process.kill();
    await worker.start();

    await crash();

    t.deepEqual([worker.running, worker.engine.files.size], [[], 0]);
    setLeader(true);
    await untilState(scene, "db", FAILED, 30_000);
  },
);

for (const [name, change] of [
  ["superseded", { isSuperseded: true }],
  ["on shared storage", { isPlain: false }],
] as const) {
  test.serial(`no leader: a task does not restart if its volume is ${name}`, async (t) => {
    const { worker, setLeader, crash } = await startDatabase();
    worker.engine.volumes.change("db", change);
    setLeader(false);
    await crash();
    t.deepEqual(worker.running, []);
  });
}

test.serial("no leader: a restart waits for the engine", async (t) => {
  const { scene, worker, setLeader } = await startDatabase();
  setLeader(false);
  worker.engine.endContainer("db", 7);
  await scene.sim.advance(1_000);
  worker.engine.setDown(true);
  await scene.sim.advance(OUTAGE_MS);

  worker.engine.setDown(false);
  await scene.sim.advance(OUTAGE_MS);

  t.deepEqual(worker.running, ["db"]);
});

test.serial(
  "no leader: a returning leader sends no traffic before the task is healthy",
  async (t) => {
    const { scene, worker, setLeader, crash } = await startDatabase({}, ["healthy", "40000"]);
    setLeader(false);
    await crash();
    setLeader(true);
    await scene.sim.advance(OUTAGE_MS);
    t.deepEqual(worker.running, ["db"]);
    t.true(hasStopped(scene.task("db").status));

    await scene.sim.advance(30_000);
    t.regex(scene.task("db").status.err, /^restarted in place without a leader once after: /);
  },
);
