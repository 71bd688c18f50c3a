import { getEventListeners } from "node:events";
import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { runStoredJobs, type StoredJobs } from "../../../src/manager/leader/stored-jobs.ts";
import { makeNode } from "../../../src/model/generated/types.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { MemoryStore } from "../../support/memory-store.ts";

/** A node stands for a job's record. Its version tells two requests for one key apart. */
interface Job {
  readonly key: string;
  readonly version: number;
}

class Scene {
  readonly sim: Simulation;
  readonly clock;
  readonly store = new MemoryStore();
  /** Each start, as `key@ms`. */
  readonly starts: string[] = [];
  passCount = 0;

  constructor(seed = 1) {
    this.sim = new Simulation(seed);
    this.clock = this.sim.process("m1").clock;
  }

  get logged(): readonly string[] {
    const lines = this.sim.logBook.lines.filter(({ message }) => message === "a job failed");
    return lines.map(({ level }) => level);
  }

  lead(kind: Partial<StoredJobs<Job>> & Pick<StoredJobs<Job>, "run">) {
    const { sim, store, clock } = this;
    const term = new AbortController();
    const jobs: StoredJobs<Job> = {
      failure: "a job failed",
      isAffectedBy: () => true,
      keyOf: ({ key }) => key,
      ...kind,
      plan: (tx) => {
        this.passCount++;
        const all = tx.nodes
          .all()
          .map(({ id, meta }) => ({ key: id, version: meta.version.index }));
        return { jobs: all, ...kind.plan?.(tx) };
      },
      run: (job, signal) => {
        this.starts.push(`${job.key}@${sim.nowMs}`);
        return kind.run(job, signal);
      },
    };
    const ended = runStoredJobs({ store, clock, log: sim.logBook.log("m1") }, jobs, term.signal);
    return { term, ended };
  }

  request(key: string): void {
    this.store.write((tx) =>
      tx[tx.nodes.get(key) ? "update" : "create"]("node", makeNode({ id: key })),
    );
  }

  readonly isCurrent = ({ key, version }: Job): boolean =>
    this.store.view((tx) => tx.nodes.get(key)?.meta.version.index) === version;

  finish(job: Job): void {
    if (this.isCurrent(job)) this.store.write((tx) => tx.remove("node", job.key));
  }

  /** Returns a job that takes `ms`. */
  taking(ms: number): StoredJobs<Job>["run"] {
    return async (job, signal) => {
      await this.clock.sleep(ms, signal);
      signal.throwIfAborted();
      this.finish(job);
    };
  }
}

test.serial("runStoredJobs: earlier and new jobs start once each, and without delay", async (t) => {
  const scene = new Scene();
  scene.request("a");
  scene.lead({ run: scene.taking(100) });
  scene.clock.after(10, () => scene.request("b"));

  await scene.sim.advance(200_000);

  t.deepEqual(scene.starts, ["a@0", "b@10"]);
});

test.serial(
  "runStoredJobs: a record that changes during its job runs again after it",
  async (t) => {
    const scene = new Scene();
    scene.request("a");
    scene.lead({ run: scene.taking(100) });
    scene.clock.after(50, () => scene.request("a"));

    await scene.sim.advance(1000);

    t.deepEqual(scene.starts, ["a@0", "a@100"]);
  },
);

test.serial(
  "runStoredJobs: a replaced job is aborted, and ends before its successor starts",
  async (t) => {
    const scene = new Scene();
    scene.request("a");
    const { term } = scene.lead({
      isWanted: (_tx, job) => scene.isCurrent(job),
      run: async (_job, signal) => {
        await untilAborted(signal);
        await scene.clock.sleep(20, term.signal);
        signal.throwIfAborted();
      },
    });
    scene.clock.after(50, () => scene.request("a"));

    await scene.sim.advance(1000);

    t.deepEqual([scene.starts, scene.logged], [["a@0", "a@70"], []]);
  },
);

test.serial(
  "runStoredJobs: a job that throws is retried after a delay, and blocks no other",
  async (t) => {
    const scene = new Scene();
    const errors = [new OperationalError("unavailable", "no node"), new TypeError("a bug")];
    scene.request("a");
    scene.lead({
      unexpectedRetryMs: 5000,
      run: (job, signal) => {
        const error = job.key === "a" ? errors.shift() : undefined;
        if (error) throw error;
        return scene.taking(1)(job, signal);
      },
    });
    scene.clock.after(10, () => scene.request("b"));

    await scene.sim.advance(10_000);

    t.deepEqual(scene.starts, ["a@0", "b@10", "a@1000", "a@6000"]);
    t.deepEqual(scene.logged, ["warn", "error"]);
  },
);

test.serial("runStoredJobs: a failed preparation is retried", async (t) => {
  const scene = new Scene();
  scene.request("a");
  const error = new OperationalError("unavailable", "no quorum");
  scene.lead({
    prepare: () => (scene.sim.nowMs === 0 ? Promise.reject(error) : Promise.resolve()),
    run: scene.taking(1),
  });

  await scene.sim.advance(2000);

  t.deepEqual([scene.starts, scene.logged], [["a@1000"], ["warn"]]);
});

test.serial(
  "runStoredJobs: a lost leadership aborts and awaits the jobs, and the next leader resumes them",
  async (t) => {
    const scene = new Scene();
    scene.request("a");
    const { term, ended } = scene.lead({
      run: async (_job, signal) => {
        await untilAborted(signal);
        await scene.clock.sleep(20, new AbortController().signal);
        throw new OperationalError("aborted", "leadership lost");
      },
    });
    scene.clock.after(50, () => term.abort());

    await scene.sim.finish(ended);
    t.deepEqual([scene.sim.pendingCount, getEventListeners(term.signal, "abort")], [0, []]);
    scene.lead({ run: scene.taking(1) });
    await scene.sim.advance(10);

    t.deepEqual([scene.starts, scene.logged], [["a@0", "a@70"], []]);
  },
);

test.serial(
  "runStoredJobs: no job starts if the leadership ends during the preparation",
  async (t) => {
    const scene = new Scene();
    scene.request("a");
    const { term, ended } = scene.lead({
      prepare: () => scene.clock.sleep(10, new AbortController().signal),
      run: scene.taking(1),
    });
    term.abort();

    await scene.sim.finish(ended);

    t.deepEqual(scene.starts, []);
  },
);

test.serial("runStoredJobs: a job's signal aborts when the job returns", async (t) => {
  const scene = new Scene();
  const signals: AbortSignal[] = [];
  scene.request("a");
  scene.lead({
    run: (job, signal) => {
      signals.push(signal);
      return scene.taking(1)(job, signal);
    },
  });

  await scene.sim.advance(10);

  t.like(signals, [{ aborted: true }]);
});

test.serial(
  "runStoredJobs: jobs above the limit wait for the end of another, and for the pause",
  async (t) => {
    const scene = new Scene();
    for (const key of "abc") scene.request(key);
    scene.lead({ maxRunning: 2, pauseMs: 5, run: scene.taking(100) });

    await scene.sim.advance(1000);

    t.deepEqual(scene.starts, ["a@0", "b@0", "c@105"]);
  },
);

test.serial(
  "runStoredJobs: other commits cause no pass, and the resync finds a missed job",
  async (t) => {
    const scene = new Scene();
    scene.lead({ isAffectedBy: () => false, run: scene.taking(1) });
    scene.clock.after(10, () => scene.request("a"));

    await scene.sim.advance(59_000);
    t.is(scene.passCount, 1);
    await scene.sim.advance(600_000);

    t.deepEqual([scene.starts, scene.passCount], [["a@60000"], 12]);
  },
);

test.serial("runStoredJobs: a pass follows at the plan's time", async (t) => {
  const scene = new Scene();
  const atMs = scene.clock.wallMs() + 500;
  const jobs = [{ key: "a", version: 0 }];
  scene.lead({
    plan: () => (scene.clock.wallMs() < atMs ? { jobs: [], wakeAtMs: atMs } : { jobs }),
    run: (_job, signal) => untilAborted(signal),
  });

  await scene.sim.advance(1000);

  t.deepEqual(scene.starts, ["a@500"]);
});

test.serial(
  "runStoredJobs: under random requests, failures and new leaders, no job is lost, outdated or run twice",
  async (t) => {
    for (let seed = 1; seed <= 40; seed++) {
      const scene = new Scene(seed);
      const { sim, clock } = scene;
      const { prng } = sim;
      // Few distinct delays, so that commits, ends and passes coincide.
      const delay = async (): Promise<void> => {
        if (prng.unit() < 0.5) await clock.sleep(prng.below(3), new AbortController().signal);
        for (let turns = prng.below(4); turns > 0; turns--) await Promise.resolve();
      };
      const active = new Set<string>();
      const kind: Parameters<Scene["lead"]>[0] = {
        ...(seed % 2 === 0 ? { prepare: delay } : {}),
        ...(seed % 3 === 0 ? { pauseMs: 1, maxRunning: 2 } : {}),
        isWanted: (_tx, job) => scene.isCurrent(job),
        run: async (job, signal) => {
          if (active.has(job.key) || !scene.isCurrent(job)) t.fail(`seed ${seed}: ${job.key}`);
          active.add(job.key);
          await delay();
          if (!signal.aborted && prng.unit() < 0.8) scene.finish(job);
          await delay();
          active.delete(job.key);
          if (prng.unit() < 0.02) throw new OperationalError("unavailable", "no node");
        },
      };
      let leader = scene.lead(kind);
      const client = async (): Promise<void> => {
        for (let count = 0; count < 60; count++) {
          scene.request(prng.pick(["a", "b", "c"]));
          await delay();
          if (prng.unit() >= 0.05) continue;
          leader.term.abort();
          await leader.ended;
          leader = scene.lead(kind);
        }
      };

      await sim.finish(client());
      // Ends before the first resync, which would hide a lost wake-up.
      await sim.runUntil(() => scene.store.view((tx) => tx.nodes.size) === 0, 10_000);
      t.pass();
    }
  },
);
