import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { ExecutionContext } from "ava";
import { ApiServer } from "../../../src/api/server.ts";
import { contextPaths } from "../../../src/cli/client/context.ts";
import { runSkein } from "../../../src/commands/program.ts";
import { tokenAccess } from "../../../src/node/config/token-access.ts";
import type { Clock } from "../../../src/system/clock.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import { withFeatures } from "../../api/support/with-features.ts";
import { Machine, until } from "../../node/machines.ts";
import { RecordingLog } from "../../support/recording-log.ts";
import { InstantClock, inProcessCli, type InProcessCli } from "../run-in-process.ts";

interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly logins: readonly string[];
  readonly hosts: readonly (string | undefined)[];
}

/**
 * Stands in for `ssh`. The file named after the host holds its socket and a mode. With "cut", the
 * connection ends when the response to a write begins.
 */
const SSH = `const fs = require("fs"), host = process.argv.at(-2);
fs.appendFileSync(__dirname + "/logins", process.argv.slice(2, -1).join(" ") + "\\n");
if (!fs.existsSync(__dirname + "/" + host)) { console.error("No route to host"); process.exit(255); }
const [path, mode] = fs.readFileSync(__dirname + "/" + host, "utf8").split(" ");
if (mode === "silent") process.stdin.resume();
else {
  const socket = process.stdin.pipe(require("net").connect(path));
  socket.on("data", (data) => mode === "cut" && data.includes("201 Created") && process.exit(255));
  socket.pipe(process.stdout);
}`;

/** Its timers never fire, so a slow machine causes no second login. */
const PATIENT = new InstantClock();

/** Real daemons behind the SSH hosts h1, h2, …, and a context for h1 that knows no managers yet. */
export class FailoverScene {
  readonly machines: readonly Machine[];
  readonly #folder = mkdtempSync(join(tmpdir(), "skein-failover-"));
  readonly #env = { PATH: this.#folder, DOCKER_CONFIG: this.#folder, DOCKER_CONTEXT: "prod" };
  readonly paths = contextPaths("prod", inProcessCli({ env: this.#env }));
  description = "Skein cluster";
  files: Record<string, string> = {};

  private constructor(machines: readonly Machine[]) {
    this.machines = machines;
  }

  /** The first machine creates the cluster. A machine whose role is "none" stays outside. */
  static async up(
    t: ExecutionContext,
    roles: readonly ("manager" | "worker" | "none")[],
  ): Promise<FailoverScene> {
    t.timeout(180_000);
    const scene = new FailoverScene(await Machine.boot(t, roles.length + 1));
    t.teardown(() => rmSync(scene.#folder, { recursive: true }));
    mkdirSync(dirname(scene.paths.meta), { recursive: true });
    writeFileSync(join(scene.#folder, "ssh"), `#!${process.execPath}\n${SSH}`, { mode: 0o755 });
    const first = scene.machines[0]!;
    await first.init();
    for (const [index, machine] of scene.machines.entries()) {
      await serve(t, machine);
      scene.route(index + 1);
      const role = roles[index - 1] ?? "none";
      if (role === "none") continue;
      await machine.join(first, role);
      const label = `node update --label-add skein.ssh=ops@h${index + 1} ${machine.nodeId}`;
      await until("it is labelled", async () => (await scene.direct(1, label)).code === 0);
    }
    const count = 1 + roles.filter((role) => role === "manager").length;
    await until("the managers have joined", async () => (await first.managers()).length === count);
    return scene;
  }

  /** Lets host `number` lead to a machine, by default its own. */
  route(number: number, mode: "" | "silent" | "cut" = "", target = number): void {
    const { path } = this.machines[target - 1]!;
    writeFileSync(join(this.#folder, `h${number}`), `${path}/api.sock ${mode}`);
  }

  unplug(number: number): void {
    rmSync(join(this.#folder, `h${number}`));
  }

  /** Until this call, commands cannot change the context. */
  storeContext(): void {
    writeFileSync(this.paths.meta, this.#context());
  }

  dockerHost(): string | undefined {
    return /"Host": ?"(.*?)"/.exec(this.#context())?.[1];
  }

  #context(): string {
    if (existsSync(this.paths.meta)) return readFileSync(this.paths.meta, "utf8");
    return JSON.stringify({
      Name: "prod",
      Metadata: { Description: this.description },
      Endpoints: { docker: { Host: "ssh://root@h1" } },
    });
  }

  cli(clock: Clock = PATIENT): InProcessCli {
    const meta = this.#context();
    return {
      ...inProcessCli({ env: this.#env, files: { ...this.files, [this.paths.meta]: meta } }),
      clock,
    };
  }

  /** Runs a command through the context. `logins` has the arguments of each `ssh`. */
  async skein(line: string, clock?: Clock): Promise<Outcome> {
    const file = join(this.#folder, "logins");
    writeFileSync(file, "");
    const cli = { ...this.cli(clock), readInput: () => Promise.resolve(Buffer.from("data")) };
    const code = await runSkein(line.split(" "), cli);
    const logins = readFileSync(file, "utf8").split("\n").slice(0, -1);
    const hosts = logins.map((each) => each.split(" ").at(-1));
    return { code, stdout: cli.stdout.text.trim(), stderr: cli.stderr.text, logins, hosts };
  }

  async direct(number: number, line: string): Promise<{ code: number; stdout: string }> {
    const cli = inProcessCli({ host: `unix://${this.machines[number - 1]!.path}/api.sock` });
    const code = await runSkein(line.split(" "), { ...cli, clock: realClock });
    return { code, stdout: cli.stdout.text.trim() };
  }

  knownHosts(): readonly string[] {
    const file = JSON.parse(readFileSync(this.paths.managers, "utf8")) as {
      Managers: { Host: string }[];
    };
    return file.Managers.map(({ Host }) => Host).sort();
  }
}

async function serve(t: ExecutionContext, { daemon, path }: Machine): Promise<void> {
  const api = await ApiServer.open(
    withFeatures({
      clock: realClock,
      entropy: realEntropy,
      log: new RecordingLog(),
      node: daemon,
      tokens: tokenAccess(daemon, realClock, []),
    }),
    [`unix://${path}/api.sock`],
  );
  t.teardown(() => api.close());
}
