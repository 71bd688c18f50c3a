import test from "ava";
import type { Service } from "../../../../../src/cli/engine-api/service.ts";
import { withDefaultGrace } from "../../../../../src/features/compose/cli/stack/default-grace.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { SwarmFixture } from "../swarm-fixture.ts";

const MINUTE_NS = 60e9;
const DB = { image: "localhost:1/postgres:18", scale: 0, volumes: ["db:/var/lib/postgresql"] };

function run(swarm: SwarmFixture, line: string, services: object): ReturnType<SwarmFixture["run"]> {
  const volumes = { db: {}, own: {}, dumps: {}, web: {} };
  const files = { "/zz/compose.yaml": JSON.stringify({ services, volumes }) };
  return swarm.run(line.split(" "), { files, folder: "/zz" });
}

async function graceOf(swarm: SwarmFixture, name = "db"): Promise<unknown> {
  return (await swarm.spec(name)).TaskTemplate.ContainerSpec?.StopGracePeriod;
}

/** Deploys `db` as releases without the default did. */
async function openEarlier(): Promise<SwarmFixture> {
  const swarm = await SwarmFixture.open();
  await run(swarm, "up", { db: DB });
  const { Spec, Version } = (await swarm.scene.get("/services/zz_db")).json() as Service;
  const { StopGracePeriod: _default, ...ContainerSpec } = Spec.TaskTemplate.ContainerSpec!;
  const spec = { ...Spec, TaskTemplate: { ...Spec.TaskTemplate, ContainerSpec } };
  await swarm.scene.post(`/services/zz_db/update?version=${Version.Index}`, spec);
  return swarm;
}

test("up: a new database with data gets a minute to stop, and a second up sees no change", async (t) => {
  await using swarm = await SwarmFixture.open();
  const services = {
    db: DB,
    own: { ...DB, volumes: ["own:/var/lib/postgresql"], stop_grace_period: "5s" },
    dumps: { ...DB, volumes: ["dumps:/dumps", "db:/var/lib/postgresql:ro"] },
    web: { ...DB, image: "localhost:1/web", volumes: ["web:/data"] },
  };

  const { code, stderr } = await run(swarm, "up", services);

  t.is(code, 0, stderr);
  t.deepEqual(await Promise.all(Object.keys(services).map((name) => graceOf(swarm, name))), [
    MINUTE_NS,
    5e9,
    undefined,
    undefined,
  ]);
  t.is((await run(swarm, "up --plan", services)).code, 0);
});

test("up: a deployed database gets its minute only when its container is replaced anyway", async (t) => {
  await using swarm = await openEarlier();
  const deploy = { labels: { team: "shop" }, placement: { constraints: ["node.role==manager"] } };

  const plan = await run(swarm, "up --plan", { db: DB });
  t.is(plan.code, 0, plan.stdout);
  t.is((await run(swarm, "up", { db: { ...DB, deploy } })).code, 0);
  t.is(await graceOf(swarm), undefined);

  t.is((await run(swarm, "up", { db: { ...DB, mem_limit: "1g" } })).code, 0);
  t.is(await graceOf(swarm), MINUTE_NS);
});

test("rollback: a database keeps the minute that a later release has added", async (t) => {
  await using swarm = await openEarlier();
  const web = (V: string): object => ({ image: "localhost:1/web", scale: 0, environment: { V } });
  await run(swarm, "up", { db: DB, web: web("1") });
  await run(swarm, "up --force-recreate", { db: DB, web: web("2") });
  const before = await swarm.spec("db");

  const { code, stderr } = await run(swarm, "rollback", {});

  t.is(code, 0, stderr);
  t.is(await graceOf(swarm), MINUTE_NS);
  t.deepEqual(await swarm.spec("db"), before);
});

test("withDefaultGrace: a standby gets the minute, but at_most_one and a job do not", (t) => {
  const Mounts = [{ Type: "volume", Source: "db", Target: "/var/lib/mysql" }];
  const graceWith = (more: object): unknown =>
    withDefaultGrace({ TaskTemplate: { ContainerSpec: { Image: "mysql:9", Mounts } }, ...more })
      .TaskTemplate.ContainerSpec?.StopGracePeriod;

  t.is(graceWith({ Labels: { [LABELS.standby.key]: "auto" } }), MINUTE_NS);
  t.is(graceWith({ Labels: { [LABELS.atMostOne.key]: "true" } }), undefined);
  t.is(graceWith({ Mode: { ReplicatedJob: {} } }), undefined);
});
