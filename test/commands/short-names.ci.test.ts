import test from "ava";
import { clusterName } from "../../src/features/compose/cli/data/host-paths.ts";
import { allCommands } from "../../tools/cli-reference/render.ts";
import { service } from "../cli/cluster.ts";
import { skein, type Outcome, type RunOptions } from "../cli/run-in-process.ts";
import { SwarmFixture } from "../features/compose/cli/swarm-fixture.ts";

const IDLE = "{image: a, scale: 0, deploy: {update_config: {monitor: 1ms}}}";
const IN_SHOP = {
  files: { "/shop/compose.yaml": `services: {web: ${IDLE}, my.app: ${IDLE}}` },
  folder: "/shop",
};

async function deployed(): Promise<{
  swarm: SwarmFixture;
  run: (line: string, options?: RunOptions) => Promise<Outcome>;
}> {
  const swarm = await SwarmFixture.open();
  const run = (line: string, options: RunOptions = {}): Promise<Outcome> =>
    swarm.run(line.split(" "), { ...IN_SHOP, ...options });
  await run("up");
  return { swarm, run };
}

const NAME = "service inspect --format {{.Spec.Name}}";

test("short names: web means shop_web in the project's folder and below it", async (t) => {
  const { swarm, run } = await deployed();
  await using _ = swarm;

  t.regex((await run(`${NAME} web my.app`)).stdout, /^shop_web\nshop_my-app-\w{8}\n$/);
  t.is((await run(`${NAME} web`, { folder: "/shop/src" })).stdout, "shop_web\n");
  t.is((await run("scale -d web=2")).stdout, "shop_web scaled to 2\n");
  t.regex((await run("explain web")).stdout, /^service shop_web /);
  t.regex((await run("exec web web")).stderr, /shop_web/);
  t.is((await run("rollback -d web")).stdout, "shop_web\n");
  t.regex((await run(`${NAME} web`, { folder: "/" })).stderr, /no such service: web/);
  t.regex((await run(`${NAME} wbe`)).stderr, /no such service: wbe/);
});

test("short names: an exact name wins, and another stack's service is never meant", async (t) => {
  const { swarm, run } = await deployed();
  await using _ = swarm;
  for (const Name of ["web", "shop_db"])
    await swarm.scene.post("/services/create", service({ Name }).Spec);

  t.is((await run(`${NAME} web`)).stdout, "web\n");
  t.regex((await run(`${NAME} db`)).stderr, /no such service: db/);
});

test("short names: service rm only suggests the full name", async (t) => {
  const { swarm, run } = await deployed();
  await using _ = swarm;
  const { code, stderr } = await run("service rm web");

  t.is(code, 1);
  t.regex(stderr, /^no service is named web\. Did you mean shop_web\?/);
  t.is((await run("service rm shop_web")).stdout, "shop_web\n");
});

for (const [title, options] of [
  ["invalid files", { files: { "/shop/compose.yaml": "a: [" } }],
  ["files on stdin", { env: { COMPOSE_FILE: "-" }, input: "name: shop" }],
] as const) {
  test(`short names: a project with ${title} does not disturb a full name`, async (t) => {
    const routes = { "GET /services/web": { json: service() } };
    const outcome = await skein(`${NAME} web`.split(" "), { ...IN_SHOP, ...options, routes });

    t.like(outcome, { code: 0, stdout: "web\n", stderr: "" });
  });
}

test("ps, logs and rollback: without a service, they mean the project", async (t) => {
  const { swarm, run } = await deployed();
  await using _ = swarm;

  for (const line of ["ps", "ps --all web", "logs", "rollback --plan"]) {
    const { code, stdout, stderr } = await run(`compose ${line}`);
    t.like(await run(line), { code, stdout, stderr }, line);
  }
  t.regex((await run("rollback", { folder: "/" })).stderr, /\n {2}skein rollback SERVICE\n/);
});

test("short names: every command that begins with a service, job or volume takes them", async (t) => {
  // These resolve the names themselves.
  const exempt = /^skein (compose |up$|down$|backup verify$)/;
  const lacking = (await allCommands()).filter(
    ([path, { usage, shortNames }]) =>
      /^(\[OPTIONS\] )?\[?(SERVICE|JOB|VOLUME)/.test(usage) && !shortNames && !exempt.test(path),
  );

  t.deepEqual(
    lacking.map(([path]) => path),
    [],
  );
});

const PAGES = clusterName("shop", "pages");
const CONVERTED = `${clusterName("shop", "uploads")}.dir`;
const VOLUMES = {
  "GET /skein/volumes": {
    json: [
      ...["shop_data", "shop_cache", "cache"].map((Name) => ({ Name })),
      { Name: PAGES },
      { Name: CONVERTED },
      { Name: "blog_files-1", Path: "/srv/files" },
      ...["a", "b"].map((Name) => ({ Name, Path: "/srv/twice" })),
    ],
  },
  "GET /skein/backups": { json: { Records: [{ Name: "shop_deleted" }] } },
};

for (const [operand, name] of [
  ["data", "shop_data"],
  ["cache", "cache"],
  ["deleted", "shop_deleted"],
  ["unknown", "unknown"],
  ["./pages/", PAGES],
  ["./uploads", CONVERTED],
  ["/srv/files", "blog_files-1"],
] as const) {
  test(`short names: the volume ${operand} is ${name}`, async (t) => {
    const routes = { ...VOLUMES, [`GET /skein/backups/${name}/snapshots`]: { json: [] } };

    t.like(await skein(["backup", "ls", operand], { ...IN_SHOP, routes }), { code: 0, stderr: "" });
  });
}

test("short names: a service in place of a volume is answered with its volumes", async (t) => {
  const routes = {
    ...VOLUMES,
    "GET /skein/volumes": { json: [{ Name: "shop_data", Services: ["shop_db"] }] },
    "GET /skein/backups/db/snapshots": { status: 404, message: "volume db not found" },
  };
  const { code, stderr } = await skein(["backup", "ls", "db"], { ...IN_SHOP, routes, columns: 80 });

  t.is(code, 1);
  t.regex(stderr, /db is a service. Name a volume instead: shop_data/);
});

test("short names: a host's copy is found without a cluster", async (t) => {
  const routes = {
    "GET /skein/copies": { json: [{ ID: "p1", Volumes: ["shop_data"] }] },
    "POST /skein/copies/p1/volumes/shop_data/export": { json: "rows" },
  };
  const outcome = await skein("volume copies export data".split(" "), { ...IN_SHOP, routes });

  t.like(outcome, { code: 0, stderr: "" });
  t.regex(outcome.stdout, /rows/);
});

for (const [line, message] of [
  ["volume rm --yes data", /Did you mean shop_data\?/],
  ["volume forget --yes data", /Did you mean shop_data\?/],
  ["volume restore --yes ./other", /no volume stands for the directory \.\/other/],
  ["volume restore --yes /srv/twice", /is the path of a, b/],
] as const) {
  test(`short names: ${line} changes nothing`, async (t) => {
    const { code, stderr, daemon } = await skein(line.split(" "), { ...IN_SHOP, routes: VOLUMES });

    t.is(code, 1);
    t.regex(stderr, message);
    t.true(daemon.requests.every(({ method }) => method === "GET"));
  });
}

test("rollback: a number is never the beginning of a service's ID", async (t) => {
  const { swarm, run } = await deployed();
  await using _ = swarm;

  t.regex((await run("rollback 3")).stderr, /^no service is named 3\..*\n.*rollback --to 3\n/);
  await swarm.scene.post("/services/create", service({ Name: "3" }).Spec);
  await run("scale -d 3=0");
  t.is((await run("rollback -d 3")).stdout, "3\n");
});

test("rollback: help and errors know the options of both forms", async (t) => {
  for (const [line, text] of Object.entries({
    "rollback --data --help": /Options:\n +--to release.*--data.*For a service:.*--timeout/s,
    "rollback web --data": /--data applies to the whole project: omit the service/,
    "rollback --timeout 1m": /for the project, use --wait-timeout/,
    "rollback --dat": /Did you mean --data/,
  })) {
    const { stdout, stderr } = await skein(line.split(" "));
    t.regex(stdout + stderr, text);
  }
});
