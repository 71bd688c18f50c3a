// Load: busy
import { text } from "node:stream/consumers";
import type { ExecutionContext } from "ava";
import { formatToken, parseToken } from "../../../src/model/access/api-token.ts";
import { installBuildx } from "../images/support.ts";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { open } from "../proxy/client.ts";
import { ProxyScene } from "../proxy/scene.ts";
import { blockOf } from "../recovery/page.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { runWorkflow, type Run, type RunResult } from "./workflow-runner.ts";

const rigTest = await rigTests();

const PUSH = { event_name: "push", event: {} };
const COMPOSE = `
services:
  web:
    build: .
    stop_signal: SIGKILL
    volumes: ["data:/data"]
    x-skein:
      route: \${SITE:-shop.example.org}
volumes: { data: {} }`;

function pullRequest(action: string, source = "acme/shop", login = "ann"): object {
  const pull_request = { head: { repo: { full_name: source } }, user: { login } };
  const event = { action, number: 7, pull_request };
  return { event_name: "pull_request", repository: "acme/shop", event };
}

function commit(page: string): Run["files"] {
  const Dockerfile = `FROM ${IMAGE}\nCOPY index.html /www/\nCMD ["httpd", "-f", "-h", "/www"]`;
  return { Dockerfile, "index.html": page, "compose.yaml": COMPOSE };
}

function hostsOf(daemons: readonly Daemon[]): string {
  return daemons.map(({ host }) => `tcp://${host.address}:2376`).join();
}

function startScene(): Promise<ProxyScene> {
  return ProxyScene.up(3, 3, undefined, "newest");
}

/** Returns the host outside the cluster. */
async function prepareRunner(scene: ProxyScene): Promise<Host> {
  if (!(await onPath("curl"))) await installPackages(["curl"]);
  const runner = scene.cluster.rig.host(4);
  await installBuildx(runner);
  await scene.skein("swarm update --token-port 2376");
  return runner;
}

async function powerOff({ rig }: Cluster, daemon: Daemon): Promise<void> {
  await rig.network.cut(daemon.name);
  await daemon.host.crash();
}

function untilPage(scene: ProxyScene, site: string, page: string): Promise<void> {
  const isServed = async (): Promise<boolean> =>
    (await open(scene.target(site, 3)).then(text, String)) === page;
  return until(`${site} shows ${page}`, isServed, { withinMs: 120_000, everyMs: 250 });
}

async function checkRefusals(
  t: ExecutionContext,
  run: (github: object, change: Partial<Run>) => Promise<RunResult>,
  token: string,
): Promise<void> {
  for (const github of [
    pullRequest("opened", "stranger/shop"),
    pullRequest("closed", "stranger/shop"),
    pullRequest("opened", "acme/shop", "dependabot[bot]"),
  ])
    t.deepEqual((await run(github, {})).jobs, []);
  const foreign = formatToken({ ...parseToken(token)!, rootDigest: "0".repeat(32) });
  for (const [SKEIN_TOKEN, message] of [
    ["", /secret is missing/],
    [foreign, /is not in the token's cluster[^]*No manager sent skein/],
  ] as const) {
    const { code, output } = await run(PUSH, { secrets: { SKEIN_TOKEN } });
    t.is(code, 1);
    t.regex(output, message);
  }
}

rigTest("workflow: deploys, previews and cleans up while the first manager is off", async (t) => {
  await using scene = await startScene();
  const { cluster } = scene;
  const runner = await prepareRunner(scene);
  const secrets = {
    SKEIN_TOKEN: await scene.skein("token create --stack shop ci"),
    SKEIN_PREVIEW_TOKEN: await scene.skein(
      "token create --stack shop-pr-* --domain pr.example.org previews",
    ),
  };
  const env = { SKEIN_HOST: hostsOf(cluster.daemons) };
  const run = (github: object, change: Partial<Run>): Promise<RunResult> =>
    runWorkflow(runner, { github, secrets, env, files: {}, ...change });
  const pass = async (job: string, github: object, page = ""): Promise<void> => {
    const { jobs, code, output } = await run(github, { files: commit(page) });
    if (code !== 0) throw new Error(`${job} has failed:\n${output}`);
    t.deepEqual(jobs, [job]);
    t.notRegex(output, /skein_\w+_[\da-f]{64}/);
  };
  const objects = async (): Promise<string> => {
    const lists = ["service ls", "network ls", "volume ls", "image ls"];
    return (await Promise.all(lists.map((line) => scene.skein(line)))).join("\n");
  };
  await checkRefusals(t, run, secrets.SKEIN_TOKEN);
  await powerOff(cluster, cluster.daemon(1));
  scene.manager = cluster.daemon(3);
  await cluster.untilDown("h1", scene.manager);

  await pass("production", PUSH, "main");
  await pass("preview", pullRequest("opened"), "draft");
  await untilPage(scene, "7.pr.example.org", "draft");
  await pass("preview", pullRequest("synchronize"), "final");
  await untilPage(scene, "7.pr.example.org", "final");
  t.regex(await objects(), /shop-pr-7_web[^]*shop-pr-7_data[^]*shop-pr-7\//);
  await pass("preview", pullRequest("closed"));

  t.notRegex(await objects(), /shop-pr-7/);
  t.regex(await objects(), /shop_web[^]*shop_data/);
  await untilPage(scene, "shop.example.org", "main");
  // A job can be run again.
  await pass("preview", pullRequest("closed"));
});

rigTest(
  "workflow: deploys the README's project, and a second run on a new builder replaces no container",
  async (t) => {
    t.timeout(1_200_000);
    await using scene = await startScene();
    const runner = await prepareRunner(scene);
    await importImages(scene.hosts, ["postgres18"]);
    const secrets = {
      SKEIN_TOKEN: await scene.skein("token create --stack shop ci"),
      PASSWORD: "5ec4e7",
    };
    const app = blockOf("docs/start/tutorial.md", "python");
    // The first step has another result at each execution, and the next two have equal layers.
    const steps = [
      "RUN cat /proc/sys/kernel/random/uuid > /built",
      "WORKDIR /tmp",
      "WORKDIR /etc",
      "COPY app.py /",
    ];
    // Only the images differ from the README, because the rig has no internet.
    const files = {
      Dockerfile: [`FROM ${tagOf("python")}`, ...steps, 'CMD ["python3", "/app.py"]'].join("\n"),
      "compose.yaml": blockOf("README.md", "yaml").replace("postgres:18", tagOf("postgres18")),
    };
    const push = async (source: string): Promise<readonly (readonly string[])[]> => {
      const { code, output } = await runWorkflow(runner, {
        github: PUSH,
        secrets,
        env: { SKEIN_HOST: hostsOf(scene.cluster.daemons) },
        files: { ...files, "app.py": source },
        images: ["python", "postgres18"],
      });
      if (code !== 0) throw new Error(`The job has failed:\n${output}`);
      t.false(output.includes(secrets.PASSWORD));
      return Promise.all(["shop_web", "shop_db"].map((name) => scene.containers(name)));
    };
    const untilShows = (pattern: RegExp): Promise<void> =>
      until(
        `the site shows ${pattern}`,
        async () => pattern.test(await open(scene.target("shop.example.org")).then(text, String)),
        { withinMs: 120_000, everyMs: 250 },
      );

    const first = await push(app);
    await untilShows(/^Visit \d+/);
    t.deepEqual(
      first.map(({ length }) => length),
      [1, 1],
    );
    t.deepEqual(await push(app), first);
    t.deepEqual(await push(app), first, "with the cache that a cached run has saved");

    const [web, db] = await push(app.replace('f"Visit', 'f"Guest'));
    await untilShows(/^Guest \d+/);
    t.notDeepEqual(web, first[0]);
    t.deepEqual(db, first[1]);
  },
);

rigTest(
  "token port: follows the managers, and a command outlasts the one that it uses",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 3 }, { managers: 2, nodes: 3 });
    const [first, second, third] = cluster.daemons as [Daemon, Daemon, Daemon];
    await first.must("swarm", "update", "--token-port", "2376");
    const SKEIN_TOKEN = await first.must("token", "create", "--role", "admin");
    const skein = async (daemons: readonly Daemon[], line: string) => {
      const options = { env: { SKEIN_TOKEN, SKEIN_HOST: hostsOf(daemons) }, timeoutMs: 180_000 };
      return second.host.attempt([...second.installation.skein, ...line.split(" ")], options);
    };
    const untilAnswer = (answer: RegExp): Promise<void> =>
      until(`h3 answers ${answer}`, async () => {
        const { stdout, stderr } = await skein([third], "node ls");
        return answer.test(stdout + stderr);
      });
    for (const [verb, answer] of [
      ["promote", /Leader/],
      ["demote", /Nothing listens/],
      ["promote", /Leader/],
    ] as const) {
      await first.must("node", verb, "h3");
      await untilAnswer(answer);
    }

    // The service waits for a label, so the command is still polling when its manager fails.
    const flags = "--no-resolve-image --name web --constraint node.labels.go==1";
    const creating = skein(cluster.daemons, `service create ${flags} ${IMAGE} sleep 999`);
    await until(
      "the service exists",
      async () => (await second.get("/services/web")) !== undefined,
    );
    await powerOff(cluster, first);
    await cluster.untilDown("h1", second);
    await second.must("node", "update", "--label-add", "go=1", "h3");

    const { code, stdout, stderr } = await creating;
    t.is(code, 0, stdout + stderr);
  },
);
