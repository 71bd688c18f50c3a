// Load: busy
import { get } from "node:http";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { PROJECTS, SHOP, type ProjectCase } from "./catalog.ts";
import { importImages, tagOf } from "./debian-images.ts";
import { ProjectFolder } from "./project-folder.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { run, until } from "../rig/shell.ts";
import type { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();

/** Such as `lemp,notes`. */
const SELECTED = (process.env["PROJECTS"] ?? "all").split(",");

const sharedCluster = shareCluster({ hosts: 3 }, { managers: 3, nodes: 3 });

/** Returns the body, or the error or status. Every request has its own connection. */
function request(host: Host, port: number, path: string): Promise<string> {
  return new Promise<string>((done, fail) => {
    const options = {
      host: host.address,
      port,
      path,
      agent: false,
      signal: AbortSignal.timeout(15_000),
    };
    get(options, (response) => {
      text(response).then(
        (body) => done(response.statusCode === 200 ? body : `status ${response.statusCode}`),
        fail,
      );
    }).on("error", fail);
  }).catch(String);
}

async function check(host: Host, { name, port, checks }: ProjectCase): Promise<void> {
  for (const [path, body] of checks) {
    let last = "";
    await until(
      `${name} answers ${path}`,
      async () => body.test((last = await request(host, port, path))),
      {
        withinMs: 120_000,
        everyMs: 250,
      },
    ).catch((cause: unknown) => {
      throw new Error(`${name} on ${host.name} answers ${path} with: ${last}`, { cause });
    });
  }
}

async function copyOf(
  cluster: Cluster,
  { name, images, bases }: ProjectCase,
): Promise<ProjectFolder> {
  await importImages(cluster.rig.hosts, images);
  await importImages([cluster.daemon(1).host], bases);
  return ProjectFolder.create(cluster.daemon(1), name, resolve("test/fixtures/projects", name));
}

for (const project of PROJECTS.filter(
  ({ name }) => SELECTED.includes("all") || SELECTED.includes(name),
)) {
  rigTest(
    `projects: ${project.name} passes its checks under docker compose and skein up`,
    async (t) => {
      const cluster = await sharedCluster();
      const local = await copyOf(cluster, project);
      await local.run("docker compose up --build --detach");
      await check(cluster.rig.host(1), project);
      await local.run("docker compose down --volumes --timeout 0");
      // The directories of earlier projects stay listed: `down -v` does not delete them.
      await until("h1 has reported that its volumes are gone", async () => {
        const names = (await cluster.daemon(1).must("volume", "ls", "-q")).split("\n");
        return !names.some((name) => name.startsWith(`${project.name}_`));
      });

      const folder = await copyOf(cluster, project);
      await folder.run("skein up");
      await check(cluster.rig.host(3), project);
      t.notRegex(await folder.run("skein up"), / {2}(creating|updating|restarting)$/m);
      await folder.run("skein down -v");
    },
  );
}

rigTest("projects: the example in deploy/ counts visits", async (t) => {
  const cluster = await sharedCluster();
  await importImages(cluster.rig.hosts, ["redis"]);
  await importImages([cluster.rig.host(1)], ["python"]);
  const folder = await ProjectFolder.create(
    cluster.daemon(1),
    "example",
    resolve("deploy/example"),
  );
  await folder.replace("Dockerfile", "python:3-alpine", tagOf("python"));
  await folder.replace("compose.yaml", "redis:7-alpine", tagOf("redis"));
  // Unlike the official build, Debian's refuses other hosts by default.
  await folder.replace("compose.yaml", "redis-server", "redis-server /etc/redis.conf");
  await folder.run("skein up");

  t.regex(await request(cluster.rig.host(2), 8080, "/"), /^Visit 1 on /);
  await folder.run("skein down -v");
});

/** Requests the path from all hosts in turn until `work` ends. Returns the distinct responses. */
async function responsesDuring(
  hosts: readonly Host[],
  port: number,
  work: Promise<unknown>,
): Promise<readonly string[]> {
  const responses = new Set<string>();
  let isOver = false;
  const ended = work.finally(() => (isOver = true));
  const requests = until(
    "the work has ended",
    async () => {
      for (const host of hosts) responses.add(await request(host, port, "/"));
      return isOver;
    },
    { withinMs: 600_000 },
  );
  await Promise.all([ended, requests]);
  return [...responses];
}

async function storedBytes({ stateDirectory }: Daemon): Promise<number> {
  return Number.parseInt(
    await run(["du", "--summarize", "--bytes", join(stateDirectory, "images")]),
  );
}

// This test crashes a host, so it comes last.
rigTest(
  "projects: a changed line fails no request, and tasks outlive the host that built them",
  async (t) => {
    const cluster = await sharedCluster();
    const [builder, manager] = [cluster.daemon(1), cluster.daemon(2)];
    const folder = await copyOf(cluster, SHOP);
    // The application runs only on h1, so no other engine has its image.
    const on = (rule: string): string =>
      `{ deploy: { placement: { constraints: [node.hostname${rule}] } } }`;
    const placed = `db: ${on("==h2")}, proxy: ${on("==h2")}, app: ${on("!=h2")}, migrate: ${on("==h1")}`;
    await folder.write("compose.override.yaml", `services: { ${placed} }`);
    await manager.must("node", "update", "--availability", "pause", "h3");
    await folder.run("skein up");
    await check(cluster.rig.host(3), SHOP);

    // Kept copies go into the same directory, in the background.
    await until(
      "the images are kept",
      async () => !/copying|[12]\/3/.test(await builder.must("image", "ls", "--kept")),
      { withinMs: 180_000, everyMs: 1000 },
    );
    const bytes = await storedBytes(builder);
    await folder.replace("app/server.py", '"Welcome"', '"Hello"');
    const responses = await responsesDuring(cluster.rig.hosts, SHOP.port, folder.run("skein up"));
    t.deepEqual(responses, ["Welcome", "Hello"]);
    const sent = (await storedBytes(builder)) - bytes;
    t.true(sent > 0 && sent < 1e6, `${sent} bytes`);

    await manager.must("node", "update", "--availability", "active", "h3");
    t.deepEqual(await cluster.spread(manager, "shop_app"), { h1: 2 });
    await builder.host.crash();
    await cluster.untilDown("h1", manager);
    await cluster.untilRunning(manager, "shop_app", 2, 180_000);
    t.deepEqual(await cluster.spread(manager, "shop_app"), { h3: 2 });
    await check(cluster.rig.host(3), {
      ...SHOP,
      checks: [
        ["/", /^Hello$/],
        ["/orders", /^[1-9]\d* orders$/],
      ],
    });
  },
);
