import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import test from "ava";
import { runSkein } from "../../src/commands/program.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { openRoleScene } from "../api/access/scene.ts";
import { inProcessCli } from "../cli/run-in-process.ts";
import { Machine } from "../node/machines.ts";

const WEB = `services:
  web:
    image: app.invalid/app@sha256:${"a".repeat(64)}
    command: [sleep, "300"]
    restart: always
    network_mode: host
    deploy: { update_config: { monitor: 100ms }, rollback_config: { monitor: 100ms } }
`;

/** By default, a line is typed on a terminal in the project's folder. */
type Where = "elsewhere" | "script" | "misplaced";
type Row = readonly [line: string, code: number, output: RegExp, where?: Where];

const ROWS: readonly Row[] = [
  ["up", 0, /web/],
  ["restart web", 0, /web/],
  ["restart shop_web", 1, /skein service update --force SERVICE/, "elsewhere"],
  ["stop", 0, /Stop.*web/],
  ["start", 0, /web/],
  ["build", 0, /No services to build/],
  ["build .", 1, /web/],
  ["pull", 1, /^cannot pull app\.invalid/],
  ["history", 0, /^RELEASE/],
  ["history web", 0, /^REVISION/],
  ["inspect web", 0, /"Name": "shop_web"/],
  ["status", 0, /^Nothing is wrong/],
  ["stauts", 1, /Did you mean 'skein status'/],
  ["stats", 1, /skein top/],
  ["ls", 1, /skein status\n {2}skein ps/],
  ["get pods", 1, /skein ps/],
  ["health", 1, /skein status/],
  ["describe web", 1, /skein explain NAME/],
  ["connect", 1, /Usage: +skein connect/],
  ["restore db", 1, /skein volume restore db/],
  ["run web sh", 1, /skein compose run SERVICE/],
  ["up", 1, /standby.*move it.*x-skein/, "misplaced"],
  ["logs wbe", 1, /Did you mean shop_web/],
  ["logs web", 1, /Did you mean shop_web/, "elsewhere"],
  ["explain web", 1, /Did you mean shop_web/, "elsewhere"],
  ["explain", 0, /^Nothing is wrong/],
  ["explain m1", 0, /m1 is ready/],
  ["explain shop", 0, /^project shop/],
  ["top web", 1, /skein explain web/],
  ["failover db", 1, /skein volume failover/],
  ["standby", 1, /standby: auto/],
  ["help standby", 1, /standby: auto/],
  ["dns", 1, /skein entry enable/],
  ["host add", 1, /skein node add/],
  ["login", 1, /docker login/],
  ["ssh", 1, /skein exec SERVICE sh/],
  ["port-forward", 1, /Usage: +skein port-forward/],
  ["docs", 1, /skein --help/],
  ["destroy", 1, /skein down/],
  ["--help", 0, /\binit,.*leave,.*restore,.*upgrade\n/s],
  ["service update --env-add V=2 web", 0, /shop_web/],
  ["rollback web", 0, /^(?!.*just left)/s],
  ["rollback web", 0, /returns to the version that it just left/],
  ["rollback -q web", 0, /^shop_web\n(?!.*just left)/s, "script"],
  ["rollback --to 1 shop_web", 0, /shop_web/],
  ["drain --plan m1", 2, /shop_web/],
  ["node drain --plan m1", 2, /shop_web/],
  ["down", 0, /web/],
  ["service create -d --no-resolve-image --name vm --device /dev/kvm app", 0, /^/],
  ["status", 2, /vm/],
  ["explain vm", 0, /Nodes without .*: m1\./],
  ["node ls", 0, /ENGINE VERSION\n/],
];

/** A node that is down keeps the rotation from finishing. */
const ROTATION: readonly Row[] = [
  ["swarm ca --rotate --detach", 0, /^/],
  ["node ls", 0, /TLS STATUS\n.*Needs Rotation/s],
  ["node ls", 0, /ENGINE VERSION\n/, "script"],
];

test("newcomer: each line works, or names the command that does", async (t) => {
  const { machine, adminSocket } = await openRoleScene(t);
  for (const [name, text] of [
    ["shop", WEB],
    ["misplaced", `${WEB}    standby: auto\n`],
  ] as const) {
    mkdirSync(join(machine.path, name));
    writeFileSync(join(machine.path, name, "compose.yaml"), text);
  }
  const type = async ([line, code, output, where]: Row): Promise<void> => {
    const folder = join(
      machine.path,
      where === "misplaced" ? where : where === "elsewhere" ? "" : "shop",
    );
    const terminal = where === "script" ? {} : { columns: 300, input: "y" };
    const cli = inProcessCli({ host: `unix://${adminSocket}`, folder, ...terminal });
    const actual = await runSkein(line.split(" "), {
      ...cli,
      clock: realClock,
      readTextFile: (path) => readFile(resolve(folder, path), "utf8"),
      exists: (path) => existsSync(resolve(folder, path)),
    });
    const text = cli.stdout.text + cli.stderr.text;
    t.true(actual === code && output.test(text), `skein ${line} exits with ${actual}: ${text}`);
  };

  for (const row of ROWS) await type(row);
  const [, worker] = (await Machine.boot(t, 2)) as [Machine, Machine];
  await worker.join(machine, "worker");
  await worker.stop();
  for (const row of ROTATION) await type(row);
});
