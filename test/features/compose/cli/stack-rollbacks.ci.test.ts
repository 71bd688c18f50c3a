import test from "ava";
import type { Service } from "../../../../src/cli/engine-api/service.ts";
import { SwarmFixture } from "./swarm-fixture.ts";

function deployWithLogin(swarm: SwarmFixture, keys: string, password: string): Promise<unknown> {
  const auths = password === "" ? {} : { "reg.invalid": { auth: btoa(`anna:${password}`) } };
  const env = { DOCKER_AUTH_CONFIG: JSON.stringify({ auths }) };
  const text = `services: {web: {image: reg.invalid/web, ${keys}}}`;
  return swarm.deploy(text, { env }, "--with-registry-auth");
}

test("stack deploy: --with-registry-auth keeps the spec that a rollback returns to", async (t) => {
  await using swarm = await SwarmFixture.open();
  await deployWithLogin(swarm, "user: one", "a");
  for (const password of ["a", "a", "b", ""]) await deployWithLogin(swarm, "user: two", password);

  await swarm.run(["service", "rollback", "-d", "zz_web"]);

  t.is((await swarm.spec()).TaskTemplate.ContainerSpec?.User, "one");
});

test("stack deploy: --with-registry-auth runs no unchanged job again", async (t) => {
  await using swarm = await SwarmFixture.open();
  const runs = new Set<string>();
  for (const password of ["", "", "a", "a", "b"]) {
    t.like(await deployWithLogin(swarm, "deploy: {mode: replicated-job}", password), { code: 0 });
    runs.add(
      JSON.stringify(((await swarm.scene.get("/services/zz_web")).json() as Service).JobStatus),
    );
  }

  t.is(runs.size, 1);
});

const withPage = (version: number): string =>
  `services: {web: {image: a, configs: [page]}}\nconfigs: {page: {content: "${version}"}}`;

test("stack deploy: a config stays until its revision leaves the history", async (t) => {
  await using swarm = await SwarmFixture.open();
  for (let version = 1; version <= 10; version++) {
    t.notRegex((await swarm.deploy(withPage(version), {}, "--plan")).stdout, /remove config/);
    t.notRegex((await swarm.deploy(withPage(version))).stdout, /Removing/);
  }

  t.regex((await swarm.deploy(withPage(11), {}, "--plan")).stdout, /remove config zz_page\n/);
  t.regex((await swarm.deploy(withPage(11))).stdout, /Removing config zz_page\n/);
  t.like(await swarm.run(["service", "rollback", "-d", "--to", "2", "zz_web"]), { code: 0 });
});

test("service history: names a config that was removed explicitly", async (t) => {
  await using swarm = await SwarmFixture.open();
  for (const version of [1, 2]) await swarm.deploy(withPage(version));

  t.like(await swarm.run(["config", "rm", "zz_page"]), { code: 0 });

  const { stdout } = await swarm.run(["service", "history", "zz_web"]);
  t.regex(stdout, /^1 .*created; cannot be restored without config zz_page$/m);
});
