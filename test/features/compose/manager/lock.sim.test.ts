import test from "ava";
import { must } from "../../../../src/base/assert.ts";
import {
  PROJECTS,
  RELEASE_SPECS,
  ROLLBACK_POINTS,
} from "../../../../src/manager/replicated-store/records/project-records.ts";
import { neededSpecs } from "../../../../src/manager/replicated-store/records/needed-specs.ts";
import {
  makeProjectState,
  makeRelease,
  makeUpdateProjectRequest,
  type LockProjectResponse,
  type UpdateProjectRequest,
} from "../../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../../src/model/labels/stack-labels.ts";
import { LOCK_TTL_MS, RESULTS } from "../../../../src/model/projects/releases.ts";
import { ProjectsService } from "../../../../src/wire/generated/services.ts";
import { SimCluster } from "../../../simulator/cluster.ts";
import { drawClimate, runFaults } from "../../../simulator/faults.ts";
import { replicatedSpec } from "../../../simulator/operator.ts";
import { SimRun } from "../../../random-runs/run.ts";
import { forSeeds } from "../../../support/seeds.ts";

const name = "shop";
const FAULTS = ["kill", "power", "pause", "split", "isolate", "reset", "slowDisk"] as const;

function lock({ operator }: SimCluster, lockId: string): Promise<LockProjectResponse> {
  return operator.call(ProjectsService.Lock, {
    name,
    lockId,
    command: "up",
    author: lockId,
    take: false,
  });
}

async function update(
  { operator }: SimCluster,
  lockId: string,
  more: Partial<UpdateProjectRequest> = {},
): Promise<void> {
  await operator.call(ProjectsService.Update, makeUpdateProjectRequest({ name, lockId, ...more }));
}

test.serial(
  "project lock: outlasts an election while it is renewed, and then expires",
  async (t) => {
    const cluster = await SimCluster.boot(1, { managers: 3, workers: 0 });
    const { sim } = cluster;
    await sim.finish(lock(cluster, "anna"));
    must(cluster.leader, "no leader").kill();
    for (let round = 0; round < 3; round++) {
      await sim.advance(LOCK_TTL_MS * 0.8);
      t.like(await sim.finish(lock(cluster, "ben")), { project: { lock: { author: "anna" } } });
      await sim.finish(update(cluster, "anna"));
    }

    await sim.advance(LOCK_TTL_MS * 1.1);

    t.like(await sim.finish(lock(cluster, "ben")), { isGranted: true });
    await t.throwsAsync(sim.finish(update(cluster, "anna")), { message: /lost the lock/ });
  },
);

test.serial("project lock: under faults, holders never overlap and no update is lost", (t) =>
  forSeeds(t, 2, async (seed) => {
    const cluster = await SimCluster.boot(seed, { managers: 3, workers: 0 });
    const { sim, operator } = cluster;
    const [{ clock }, prng, end] = [
      sim.process("clients"),
      sim.fork("holds"),
      new AbortController(),
    ];
    /** The time until which each holder may rely on its lock. The margin covers clock drift. */
    const holders = new Map<string, number>();
    const written: string[] = [];
    const deploy = async (id: string): Promise<void> => {
      const untilMs = sim.nowMs + LOCK_TTL_MS * 0.9;
      const { isGranted, project } = await lock(cluster, id);
      if (!isGranted) return;
      t.false(
        [...holders.values()].some((ms) => ms > sim.nowMs),
        id,
      );
      holders.set(id, untilMs);
      // A laptop that sleeps returns after its lock has expired.
      await clock.sleep(prng.unit() < 0.1 ? LOCK_TTL_MS * 1.2 : 1000, end.signal);
      holders.delete(id);
      const state = makeProjectState({ paths: { ...project?.state?.paths, [id]: "x" } });
      await update(cluster, id, { state, unlock: true });
      written.push(id);
    };
    const clients = ["a", "b", "c"].map(async (client) => {
      for (let count = 0; !end.signal.aborted; count++) {
        await operator.attempt(() => deploy(`${client}${count}`));
        await clock.sleep(500, end.signal);
      }
    });

    await runFaults(
      cluster,
      drawClimate(sim.fork("climate"), FAULTS),
      45_000,
      new SimRun({ seed }),
    );
    cluster.heal();
    const count = written.length;
    await sim.runUntil(() => written.length > count + 1, 10 * LOCK_TTL_MS, "more deployments");
    end.abort();
    await sim.finish(Promise.all(clients));

    const stored = cluster.view((tx) => PROJECTS.get(tx, name)?.state?.paths ?? {});
    t.deepEqual(
      written.filter((id) => !(id in stored)),
      [],
    );
  }),
);

test.serial(
  "releases: failures keep the last success with its image, and nothing outlives the record",
  async (t) => {
    const cluster = await SimCluster.boot(1, { managers: 1, workers: 0 });
    const { sim, operator } = cluster;
    const command = async (id: string, more: Partial<UpdateProjectRequest>): Promise<void> => {
      await sim.finish(lock(cluster, id));
      await sim.finish(update(cluster, id, { ...more, unlock: true }));
    };
    const spec = replicatedSpec("web", 0, { image: "web:1" });
    const annotations = { ...spec.annotations, labels: { [STACK_LABEL]: name } };
    await sim.finish(operator.declare({ ...spec, annotations }));
    await command("first", { release: makeRelease({ result: RESULTS.succeeded }) });
    await sim.finish(operator.remove("web"));
    for (let count = 0; count < 12; count++)
      await command(`c${count}`, { release: makeRelease({ result: RESULTS.failed }) });

    const releases = cluster.view((tx) => PROJECTS.get(tx, name)?.releases ?? []);
    t.is(releases.map(({ number }) => number).join(), "1,5,6,7,8,9,10,11,12,13");
    t.like(cluster.view(neededSpecs), [{ container: { image: "web:1" } }]);

    await command("last", { clear: true });
    t.deepEqual(
      cluster.view((tx) =>
        [PROJECTS, ROLLBACK_POINTS, RELEASE_SPECS].flatMap((kind) => kind.keys(tx)),
      ),
      [],
    );
  },
);
