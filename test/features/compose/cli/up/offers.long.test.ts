import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import type { Swarm } from "../../../../../src/cli/engine-api/swarm.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { skein, type Outcome, type RunOptions } from "../../../../cli/run-in-process.ts";
import { ProjectScene, QUICK, script, server } from "../releases/scene.ts";
import { SwarmFixture } from "../swarm-fixture.ts";

const ROUTED = {
  image: "localhost:1/web",
  scale: 0,
  deploy: QUICK,
  "x-skein": { route: "shop.test:80" },
};

function project(services: object, input?: string): RunOptions {
  const files = { "/zz/compose.yaml": JSON.stringify({ services }) };
  return { files, folder: "/zz", ...(input !== undefined && { input, columns: 200 }) };
}

test("up: only an answer or --enable-proxy enables the proxy", async (t) => {
  const { roles } = await ProjectScene.open(t);
  const up = (flags: string[], input?: string, web: object = ROUTED): Promise<Outcome> =>
    skein(["up", "--wait-timeout", "5", ...flags], {
      ...project({ web }, input),
      host: `unix://${roles.adminSocket}`,
    });
  const isEnabled = async (): Promise<boolean> =>
    LABELS.proxy.isSet((JSON.parse((await roles.admin("GET /swarm")).text) as Swarm).Spec.Labels);

  t.regex((await up(["--plan", "--enable-proxy"])).stdout, /skein-proxy/);
  const clash = await up(["--enable-proxy"], undefined, { ...ROUTED, ports: ["443:443"] });
  t.regex(clash.stderr, /web publishes port 80 or 443/);
  t.notRegex((await up([])).stderr, /Enable|Deploying/);
  t.notRegex((await up(["--yes"], "y")).stderr, /Enable/);
  const declined = await up([], "n");
  t.regex(declined.stderr, /^Deploying zz to the cluster at unix:[^]*Enable the HTTPS proxy\?/);
  t.is(declined.code, 0, declined.stderr);
  t.false(await isEnabled());

  // The proxy cannot run on this engine.
  t.regex((await up([], "y")).stderr, /skein-proxy|skein proxy enable --/);
  t.true(await isEnabled());
  t.notRegex((await up([], "y")).stderr, /Enable/);
});

test("up: offers the login once per registry, and stores it only with private images", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "skein-engine-"));
  const withLogin: string[] = [];
  const engine = createServer(({ url = "", headers }, response) => {
    const hasLogin = headers["x-registry-auth"] !== undefined;
    if (hasLogin) withLogin.push(url);
    const isPulled = url.includes("/images/") && withLogin.some((each) => each.includes("/create"));
    const isFound = hasLogin || url.includes("public") || isPulled;
    const image = isFound ? { Descriptor: { digest: `sha256:${"a".repeat(64)}` } } : undefined;
    const body = /containers.json|networks(\?|$)/.test(url) ? [] : image;
    response.writeHead(body ? 200 : 404).end(JSON.stringify(body ?? { message: `no ${url}` }));
  });
  await once(engine.listen(join(folder, "sock")), "listening");
  t.teardown(() => void engine.close(() => rmSync(folder, { recursive: true })));
  await using swarm = await SwarmFixture.open(join(folder, "sock"));
  const services = Object.fromEntries(
    ["a", "b", "public"].map((key) => [key, { image: `localhost:1/${key}`, scale: 0 }]),
  );
  const env = { DOCKER_AUTH_CONFIG: '{"auths":{"localhost:1":{"auth":"YTpi"}}}' };
  const questions = async (input?: string): Promise<number> => {
    const { code, stderr } = await swarm.run(["up"], { ...project(services, input), env });
    t.is(code, 0, stderr);
    return stderr.split("Store your login for localhost:1").length - 1;
  };

  t.deepEqual([await questions("n"), await questions(), withLogin], [1, 0, []]);
  t.deepEqual([await questions("y"), await questions("y")], [1, 0]);
  await swarm.scene.node.write((tx) => {
    const stored = tx.services.all().filter(({ spec }) => spec.task?.container?.pullOptions);
    t.deepEqual(stored.map(({ spec }) => spec.annotations.name).sort(), ["zz_a", "zz_b"]);
  });
});

test("up: warns of a started script that keeps running", async (t) => {
  const scene = await ProjectScene.open(t);
  const seed = script("true", { deploy: {} });
  scene.write({ queue: server("1"), mail: server("1", { restart: "on-failure" }), seed });

  t.deepEqual((await scene.run("up")).match(/\w+(?= takes no requests)/g), ["queue"]);
  t.notRegex(await scene.run("up"), /takes no requests/);
});
