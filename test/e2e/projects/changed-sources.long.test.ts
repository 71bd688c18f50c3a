import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runSkein } from "../../../src/commands/program.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { inProcessCli } from "../../cli/run-in-process.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until, type Outcome } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { composeOverTcp } from "../skein/from-elsewhere.ts";
import { shareCluster } from "../skein/shared-cluster.ts";

const rigTest = await rigTests();
const sharedCluster = shareCluster({ hosts: [{}, {}] }, { managers: 1, nodes: 2 });

class Project {
  readonly manager: Daemon;
  readonly folder: string;
  readonly #file: string;

  constructor(manager: Daemon, name: string) {
    this.manager = manager;
    this.folder = join(manager.host.directory, name);
    this.#file = join(this.folder, "compose.yaml");
  }

  async mount(mount: string, { keys = ["app"], host = "h1" } = {}): Promise<void> {
    const placement = { constraints: [`node.hostname==${host}`] };
    const deploy = { update_config: { monitor: "100ms" }, placement };
    const service = { image: IMAGE, init: true, volumes: [mount], deploy };
    const services = Object.fromEntries(keys.map((key) => [key, service]));
    await mkdir(this.folder, { recursive: true });
    await writeFile(this.#file, JSON.stringify({ services, volumes: { aa: {}, bb: {}, cc: {} } }));
  }

  run(...args: readonly string[]): Promise<Outcome> {
    return this.manager.skein("compose", "-f", this.#file, ...args);
  }

  must(...args: readonly string[]): Promise<string> {
    return this.manager.must("compose", "-f", this.#file, ...args);
  }

  async sh(script: string): Promise<string> {
    return (await this.must("exec", "-T", "app", "sh", "-c", script)).trim();
  }

  /** Runs `up` on a terminal. Presses Ctrl-C once `onOutput` returns true. */
  async answer(input: string, onOutput = (_text: string): boolean => false): Promise<Outcome> {
    const files = { [this.#file]: await readFile(this.#file, "utf8") };
    const host = `unix://${this.manager.socket}`;
    const cli = inProcessCli({ host, files, folder: this.folder, columns: 200, input });
    const controller = new AbortController();
    const write = cli.stdout.write.bind(cli.stdout);
    cli.stdout.write = (text) => {
      write(text);
      if (onOutput(text)) controller.abort();
    };
    const code = await runSkein(["up"], { ...cli, clock: realClock, interrupt: controller.signal });
    return { code, stdout: cli.stdout.text, stderr: cli.stderr.text };
  }
}

rigTest(
  "up: data follows a mount through every kind of source, and no original changes",
  async (t) => {
    const project = new Project((await sharedCluster()).daemon(1), "kinds");
    const directory = join(project.folder, "data");
    await project.mount("./data:/data");
    await project.must("up");
    await project.sh("echo one >/data/rows; chown -R 70:70 /data; chmod 700 /data");

    await project.mount("aa:/data");
    t.regex((await project.run("up", "--plan")).stderr, /to volume kinds_aa\.\nWould stop.*to h1/);
    t.notRegex(await project.manager.must("volume", "ls"), /kinds_aa/);
    t.regex(await project.must("up"), /Copying .*data to volume kinds_aa/);
    t.is(await project.sh("stat -c '%u %a' /data; echo two >>/data/rows"), "70 700");
    t.regex(await project.must("up"), /unchanged/);
    t.regex((await project.run("rollback", "--plan")).stderr, /present data stays behind/);

    await project.mount("./data:/data");
    const back = await project.run("up", "--yes");
    t.is(back.code, 1);
    t.regex(back.stderr, /has another version of it: rename it on h1/);
    await rename(directory, `${directory}.old`);
    await project.must("up", "--yes");
    t.is(await project.sh("cat /data/rows"), "one\ntwo");
    t.is(await readFile(`${directory}.old/rows`, "utf8"), "one\n");

    await project.must("down");
    await project.mount("/data", { host: "h2" });
    await project.must("up");
    t.is(await project.sh("cat /data/rows"), "one\ntwo");
    t.regex((await project.run("rollback", "--plan")).stderr, /from volume kinds_app\.data\.\* to/);

    await project.mount("./remote:/data", { host: "h2" });
    const remote = await composeOverTcp(project.manager, project.folder, "up");
    t.is(remote.code, 0, remote.stderr);
    t.is(await project.sh("cat /data/rows"), "one\ntwo");

    await project.mount("./new:/data");
    await project.must("up", "--copy-data");
    t.is(await project.sh("cat /data/rows"), "one\ntwo");
    await project.must("down", "-v");
  },
);

rigTest("up: the copy of a renamed volume survives Ctrl-C and a killed daemon", async (t) => {
  const cluster = await sharedCluster();
  const project = new Project(cluster.daemon(1), "names");
  const shared = { keys: ["app", "peer"], host: "h2" };
  await project.mount("aa:/data", shared);
  await project.must("up");
  await project.sh("echo one >/data/rows");

  await project.mount("bb:/data", shared);
  t.regex((await project.answer("n")).stderr, /Copy the data[^]*Nothing was changed/);
  t.regex((await project.run("up", "--copy-data", "app")).stderr, /names_peer uses it too/);
  let killed = Promise.resolve();
  const failed = await project.answer("y", (text) => {
    if (text.startsWith("Copying")) killed = cluster.daemon(2).kill();
    return false;
  });
  t.regex(failed.stderr, /cannot copy the data: [^]*The original is unchanged/);
  await killed;
  await cluster.daemon(2).start();
  await until(
    "the service runs on the original",
    async () =>
      (await project.run("exec", "-T", "app", "sh", "-c", "echo two >>/data/rows")).code === 0,
  );

  t.is((await project.answer("y", (text) => text.includes("updating"))).code, 130);
  const repeated = await project.run("up");
  t.is(repeated.code, 0, repeated.stderr);
  t.regex(repeated.stdout, /app +ready, unchanged/);
  t.notRegex(repeated.stdout, /Copying|Stopping/);
  t.is(await project.sh("cat /data/rows"), "one\ntwo");

  await project.mount("cc:/data", shared);
  t.regex((await project.run("up")).stderr, /stays behind in volume names_bb.*starts empty/);
  t.is(await project.sh("echo own >>/data/rows; cat /data/rows"), "own");
  await project.mount("aa:/data", shared);
  t.regex(
    (await project.run("up", "--copy-data")).stderr,
    /data of its own[^]*Nothing was changed/,
  );
  await project.must("up", "--no-copy-data");
  t.is(await project.sh("cat /data/rows"), "one\ntwo");
});
