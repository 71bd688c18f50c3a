import test from "ava";
import { messageOf, OperationalError } from "../../src/base/errors.ts";
import { DEFAULT_HOST } from "../../src/cli/client/host.ts";
import { withSetupAdvice } from "../../src/commands/advice/next-command.ts";
import { ApiScene } from "../api/support/api-scene.ts";
import { service } from "../cli/cluster.ts";
import { inProcessCli, skein } from "../cli/run-in-process.ts";

const CREATE = "service create -d --no-resolve-image";
const BEFORE_INIT = ["service ls", "-H unix:///nonexistent node ls", "join m1:2377"];
const AFTER_INIT = [
  "init",
  "servce ls",
  "run -d nginx",
  "attach web",
  "events --until wednesday",
  "rm -f web",
  "service restart web",
  "ps",
  "ps wbe",
  "logs wbe",
  "scale web 3",
  "scale web=10000",
  "service ls -o wide",
  "service rollback web",
  `${CREATE} --replica 3 nginx`,
  `${CREATE} --name web nginx`,
  `${CREATE} --constraint node.role=manager nginx`,
];

for (const columns of [60, 120]) {
  test(`twenty beginners' mistakes: each fits ${columns} columns and suggests a command`, async (t) => {
    await using scene = await ApiScene.open();
    const options = { host: `unix://${scene.socket}`, columns };
    const rule = `+${"-".repeat(columns + 2)}+`;
    const table = [rule];
    const type = async (line: string): Promise<void> => {
      const { code, stdout, stderr } = await skein(line.split(" "), options);
      const lines = (stdout + stderr)
        .replace(/\b\w{25}\b/g, "x".repeat(25))
        .trimEnd()
        .split("\n");
      t.not(code, 0, line);
      t.true(
        lines.every(({ length }) => length <= columns),
        stderr,
      );
      t.notRegex(stderr, /rpc error|docker swarm/);
      t.regex(lines.slice(-3).join("\n"), /(skein|docker|systemctl) /);
      const typed = `$ skein ${line}`.match(new RegExp(`.{1,${columns}}`, "g")) ?? [];
      const cells = [...typed, ...lines, `[exit ${code}]`];
      table.push(...cells.map((cell) => `| ${cell.padEnd(columns)} |`), rule);
    };

    for (const line of BEFORE_INIT) await type(line);
    await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });
    await scene.post("/services/create", service().Spec);
    for (const line of AFTER_INIT) await type(line);

    t.snapshot(table.join("\n"));
  });
}

test("mistakes: each answer names the right spelling, and nothing changes", async (t) => {
  await using scene = await ApiScene.managing();
  const run = (line: string) => skein(line.split(" "), { host: `unix://${scene.socket}` });

  for (const [line, answer] of [
    [`${CREATE} nginx -p 80:80 --name w --plan`, /without a plan\. Put the options before nginx/],
    ["init", /already part of a swarm, and nothing was changed.*\n {2}skein node ls\n$/],
    ["stack deploy compose.yaml", /\n {2}skein stack deploy -c compose\.yaml NAME\n$/],
    ["secret create password hunter2", /^(?!.*hunter2).*\| skein secret create password -\n$/s],
    ["-f compose.yaml up", /'skein up -f compose\.yaml'/],
    ["stack deploy -f compose.yaml shop", /Name the file with -c/],
    ["service create --name db -v data:/data redis", /--mount src=data,dst=\/data/],
    ["up --watch", /not supported/],
    ["node rm solo", /^node solo is a manager.*\n {2}skein node demote solo\n$/],
    ["backup restore shop_db", /"skein volume restore" and "skein swarm restore"/],
  ] as const) {
    const { code, stderr } = await run(line);
    t.not(code, 0, line);
    t.regex(stderr, answer);
  }

  t.deepEqual((await scene.get("/services")).json(), []);
  t.is((await run(`${CREATE} --plan=false nginx --plan`)).code, 0);
});

test("mistakes: only a machine that is no node is told to create or select a cluster", (t) => {
  const error = new OperationalError("unavailable", "Cannot connect", { reason: "unreachable" });
  const laptop = inProcessCli({});
  const node = inProcessCli({ files: { "/var/lib/skein": "" } });

  t.regex(messageOf(withSetupAdvice(error, DEFAULT_HOST, laptop)), /node add.* -H ssh:/s);
  t.is(withSetupAdvice(error, DEFAULT_HOST, node), error);
  t.is(withSetupAdvice(error, "ssh://host1", laptop), error);
});

test("skein: -V prints the version", async (t) => {
  t.regex((await skein(["-V"])).stdout, /^skein version /);
});

test("skein: shortcuts work after global options", async (t) => {
  const { stdout } = await skein(["-c", "prod", "logs", "--help"]);

  t.regex(stdout, /^Usage: +skein logs .*Fetch the logs/s);
});

for (const [title, line, options, writes] of [
  ["declining changes no service", "api=2 web=10000", { columns: 80, input: "n" }, 0],
  ["confirming scales", "web=10000", { columns: 80, input: "Y" }, 1],
  ["--yes skips the question", "--yes web=10000", { columns: 80 }, 1],
  ["a small step needs no confirmation", "web=5010", { columns: 80 }, 1],
  ["a script needs no confirmation", "web=10000", {}, 1],
] as const) {
  test(`service scale: ${title}`, async (t) => {
    const current = { json: service({ Mode: { Replicated: { Replicas: 5000 } } }) };
    const routes = {
      "GET /services/web": current,
      "GET /services/api": current,
      "POST /services/service1/update": { json: {} },
    };
    const { daemon } = await skein(["scale", "-d", ...line.split(" ")], { routes, ...options });

    t.is(daemon.requests.filter(({ method }) => method === "POST").length, writes);
  });
}
