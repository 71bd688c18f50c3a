import { spawn, type ChildProcess } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import test from "ava";
import { reserveLoopbackNetwork } from "../../support/addresses.ts";
import { testNeeding } from "../../support/requirements.ts";
import { attempt, until, type Outcome } from "../rig/shell.ts";

/** The daemon gives secret files to their owner, root by default. */
const rootTest = testNeeding("root");

const COMPOSE = `
services:
  web:
    image: nginx:\${TAG:-1}
    command: \${COMMAND:-sleep 1000}
    secrets: [password]
    configs: [{source: site, target: site}]
    deploy:
      replicas: 2
      update_config: {monitor: "\${MONITOR:-1s}", failure_action: "\${ON_FAILURE:-pause}", order: stop-first}
    stop_grace_period: 1s
  worker:
    image: busybox:1
    command: sleep 1000
    deploy: {update_config: {monitor: 1s}}
    stop_grace_period: 1s
secrets: {password: {file: ./password}}
configs: {site: {content: "hello \${WHO:-world}"}}
networks: {default: {name: host, external: true}}
`;

/** A daemon with the process engine, and a folder with a Compose file. */
class StackFixture implements AsyncDisposable {
  readonly folder: string;
  readonly #memory: string;
  readonly #daemon: ChildProcess;

  private constructor(folder: string, memory: string, daemon: ChildProcess) {
    this.folder = folder;
    this.#memory = memory;
    this.#daemon = daemon;
  }

  static async up(): Promise<StackFixture> {
    const folder = await mkdtemp(join(tmpdir(), "skein-stacks-"));
    // The directory for secrets must be on a tmpfs.
    const memory = await mkdtemp("/dev/shm/skein-stacks-");
    const daemon = spawn(
      process.execPath,
      [
        ...[resolve("build/bin/skeind.js"), "--engine", "process", "--log-level", "error"],
        ...["--state-dir", join(folder, "state"), "--memory-dir", memory],
        ...["-H", `unix://${folder}/skein.sock`],
      ],
      { stdio: "ignore" },
    );
    const fixture = new StackFixture(folder, memory, daemon);
    await until("the daemon answers", async () => (await fixture.skein("version")).code === 0);
    // A loopback address that no concurrent run uses.
    const address = `${await reserveLoopbackNetwork()}.1:4377`;
    await fixture.skein("init", "--advertise-addr", address, "--listen-addr", address);
    await writeFile(join(folder, "compose.yaml"), COMPOSE);
    await fixture.password("one");
    return fixture;
  }

  password(text: string): Promise<void> {
    return writeFile(join(this.folder, "password"), text);
  }

  skein(...args: readonly string[]): Promise<Outcome> {
    return this.with({}, ...args);
  }

  with(env: Readonly<Record<string, string>>, ...args: readonly string[]): Promise<Outcome> {
    const host = { SKEIN_HOST: `unix://${this.folder}/skein.sock` };
    const command = [process.execPath, resolve("build/bin/skein.js"), ...args];
    return attempt(command, { cwd: this.folder, env: { ...host, ...env } });
  }

  deploy(
    env: Readonly<Record<string, string>> = {},
    ...flags: readonly string[]
  ): Promise<Outcome> {
    const line = ["stack", "deploy", "--resolve-image", "never", "--timeout", "60s"];
    return this.with(env, ...line, ...flags, "shop");
  }

  async lines(...args: readonly string[]): Promise<readonly string[]> {
    const { stdout } = await this.skein(...args);
    return stdout.split("\n").filter((line) => line !== "");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.skein("stack", "rm", "--timeout", "20s", "shop");
    const exited = new Promise((done) => this.#daemon.once("exit", done));
    this.#daemon.kill("SIGTERM");
    await exited;
    await rm(this.folder, { recursive: true, force: true });
    await rm(this.#memory, { recursive: true, force: true });
  }
}

rootTest.serial("stacks: deploy, update, secret rotation, prune and removal succeed", async (t) => {
  await using fixture = await StackFixture.up();
  const running = (): Promise<readonly string[]> =>
    fixture.lines("stack", "services", "--format", "{{.Name}} {{.Replicas}}", "shop");

  const first = await fixture.deploy();
  t.is(first.code, 0, first.stderr);
  t.regex(first.stdout, /^shop_web: verify: Service \w+ converged$/m);
  t.deepEqual(await running(), ["shop_web 2/2", "shop_worker 1/1"]);

  await fixture.password("two");
  const rotated = await fixture.deploy({ WHO: "moon" });
  t.is(rotated.code, 0, rotated.stderr);
  t.regex(rotated.stdout, /^Updating service shop_web/m);
  t.regex(rotated.stdout, /^Service shop_worker is up to date$/m);
  t.is((await fixture.lines("secret", "ls", "-q")).length, 2);

  const rolledBack = await fixture.skein("service", "rollback", "--timeout", "60s", "shop_web");
  t.is(rolledBack.code, 0, "the secret from before is still there");

  await fixture.password("three");
  const again = await fixture.deploy({ WHO: "moon" });
  t.is(again.code, 0, again.stderr);

  await writeFile(
    join(fixture.folder, "compose.yaml"),
    COMPOSE.replace(/ {2}worker:[^]*?1s\nsec/, "sec"),
  );
  const pruned = await fixture.deploy({ WHO: "moon" }, "--prune");
  t.is(pruned.code, 0, pruned.stderr);
  t.regex(pruned.stdout, /^Removing service shop_worker$/m);
  t.deepEqual(await running(), ["shop_web 2/2"]);

  const removed = await fixture.skein("stack", "rm", "--timeout", "30s", "shop");
  t.is(removed.code, 0, removed.stderr);
  t.deepEqual(await fixture.lines("service", "ls", "-q"), []);
  t.deepEqual(await fixture.lines("secret", "ls", "-q"), []);
  t.deepEqual(await fixture.lines("config", "ls", "-q"), []);
});

rootTest.serial("stacks: a failed deployment exits with 1 and prints the reason", async (t) => {
  await using fixture = await StackFixture.up();
  await fixture.deploy();

  // A failure counts only within the monitor period, which must suffice on a busy machine.
  const failing = { COMMAND: "false", MONITOR: "20s" };
  const paused = await fixture.deploy({ ...failing, TAG: "2" });
  t.is(paused.code, 1, paused.stdout);
  t.regex(paused.stderr, /service update paused: /);

  const fixed = await fixture.deploy({ TAG: "3" });
  t.is(fixed.code, 0, fixed.stderr);

  const rolledBack = await fixture.deploy({ ...failing, TAG: "4", ON_FAILURE: "rollback" });
  t.is(rolledBack.code, 1, rolledBack.stdout);
  t.regex(rolledBack.stderr, /service update rolled back: /);

  const late = await fixture.deploy(
    { ...failing, TAG: "5", COMMAND: "no-such-program" },
    "--timeout",
    "3s",
  );
  t.is(late.code, 1, late.stdout);
  t.regex(late.stderr, /update paused|has not converged/);
});

test.serial("explain: a crashed service shows its exit code and last output", async (t) => {
  await using fixture = await StackFixture.up();
  await fixture.skein(
    ...[
      "service",
      "create",
      "-d",
      "--no-resolve-image",
      "--name",
      "crash",
      "--restart-delay",
      "1h",
    ],
    ...["busybox:1", "sh", "-c", "echo no database; exit 3"],
  );
  let text = "";
  await until("the explanation has the restart and the output", async () => {
    text = (await fixture.skein("explain", "crash")).stdout;
    return text.includes("restarted") && text.includes("Last output");
  });

  t.regex(text, /at least once[^]*exited with code 3[^]*\n {4}no database\n$/);
});
