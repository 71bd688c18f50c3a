import test from "ava";
import { ApiScene } from "../api/support/api-scene.ts";
import { service } from "../cli/cluster.ts";
import { skein } from "../cli/run-in-process.ts";

const CREATE = "service create -d --no-resolve-image";
const BEFORE_INIT = ["service ls", "-H unix:///nonexistent node ls", "join m1:2377"];
const AFTER_INIT = [
  "init",
  "servce ls",
  "run -d nginx",
  "attach web",
  "events --until yesterday",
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

test("skein: -V prints the version", async (t) => {
  t.regex((await skein(["-V"])).stdout, /^skein version /);
});

test("skein: shortcuts work after global options", async (t) => {
  const { stdout } = await skein(["-c", "prod", "logs", "--help"]);

  t.regex(stdout, /^Usage: +skein service logs/);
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
