import test from "ava";
import type { Service } from "../../../../src/cli/engine-api/service.ts";
import type { Outcome } from "../../../cli/run-in-process.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

const TWO = "services: {web: {image: a, profiles: [front]}, db: {image: a}}";

function run(swarm: SwarmFixture, text: string, line: string): Promise<Outcome> {
  return swarm.run(line.split(" "), { files: { "/zz/compose.yaml": text }, folder: "/zz" });
}

async function serviceNames(swarm: SwarmFixture): Promise<readonly unknown[]> {
  const services = (await swarm.scene.get("/services")).json() as Service[];
  return services.map(({ Spec }) => Spec.Name).sort();
}

test("compose up: --remove-orphans keeps the services of other profiles", async (t) => {
  await using swarm = await SwarmFixture.open();
  await swarm.deploy("services: {web: {image: a}, old: {image: a}}");

  const { code, stderr } = await run(swarm, TWO, "up --remove-orphans --wait-timeout 1");

  t.regex(stderr, /zz_db has not converged after 1s/);
  t.is(code, 1);
  t.deepEqual(await serviceNames(swarm), ["zz_db", "zz_web"]);
});

test("compose up: an unknown service is refused", async (t) => {
  await using swarm = await SwarmFixture.open();

  t.regex((await run(swarm, TWO, "up dbb")).stderr, /no such service: dbb: did you mean db/);
  t.deepEqual(await serviceNames(swarm), []);
});

test("compose up: Ctrl-C names the services that were not deployed", async (t) => {
  await using swarm = await SwarmFixture.open();
  const files = {
    "/zz/compose.yaml": "services: {web: {image: a, depends_on: [db]}, db: {image: a}}",
  };

  const { code, stderr } = await swarm.run(["up"], {
    files,
    folder: "/zz",
    interruptAfterMs: 1000,
  });

  t.regex(stderr, /Not deployed: web\n.*'skein up' again/);
  t.is(code, 130);
  t.deepEqual(await serviceNames(swarm), ["zz_db"]);
});

test("compose up: services with a shared volume and conflicting constraints are refused", async (t) => {
  await using swarm = await SwarmFixture.open();
  const user = (role: string): string =>
    `{image: a, volumes: ["data:/data"], deploy: {placement: {constraints: [node.role==${role}]}}}`;
  const text = `services: {a: ${user("manager")}, b: ${user("worker")}}\nvolumes: {data: {}}`;

  t.regex((await run(swarm, text, "up")).stderr, /a, b share volume zz_data, but no active node/);
  t.deepEqual(await serviceNames(swarm), []);
});

test("compose down: with invalid files, it names the command that needs none", async (t) => {
  await using swarm = await SwarmFixture.open();
  await swarm.deploy("services: {web: {image: a}}");
  const broken = "services: {web: {image: '${TAG:?}'}}";

  t.regex((await run(swarm, broken, "down")).stderr, /TAG[^]*skein down -p zz\n/);
  t.is((await run(swarm, broken, "compose -p zz down")).code, 0);
  t.deepEqual(await serviceNames(swarm), []);
});

const NETWORK_CHANGES = [
  "internal: true",
  "driver_opts: {encrypted: 'true'}",
  "ipam: {config: [{subnet: 10.9.0.0/24}]}",
];

for (const keys of NETWORK_CHANGES) {
  test(`compose up: adding {${keys}} to an existing network is refused`, async (t) => {
    await using swarm = await SwarmFixture.open();
    const line = "up --wait-timeout 1";
    const file = (network: string): string =>
      `services: {db: {image: a}}\nnetworks: {default: {${network}}}`;
    await run(swarm, file(""), line);

    t.regex(
      (await run(swarm, file(keys), line)).stderr,
      /compose.yaml:2:.*cannot change: run skein down/,
    );
    await run(swarm, file(keys), "down");
    await run(swarm, file(keys), line);
    t.regex((await run(swarm, file(keys), line)).stderr, /has not converged/);
  });
}
