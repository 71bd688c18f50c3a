import { setTimeout } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until, type Outcome } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import type { Members, Program } from "./programs.ts";

const PATIENCE = { withinMs: 240_000, everyMs: 1000 };
/** Ends a script that waits for a host that is off. */
const SCRIPT_SECONDS = 10;
const WRITE_PAUSE_MS = 1000;

/** Deploys the program, and switches each host off and on while a client writes. */
export async function surviveEachHost(t: ExecutionContext, program: Program): Promise<void> {
  await using cluster = await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 });
  const scene = new Scene(cluster, program);
  await scene.explain(t, async () => {
    await scene.loadFirstHost();
    t.notRegex(await scene.deploy(program), /same image/);
    await scene.interruptEach(t);
  });
}

export class Scene {
  readonly #cluster: Cluster;
  readonly #program: Members;
  readonly #acknowledged: string[] = [];
  #attempts = 0;
  #lastFailure = "";

  constructor(cluster: Cluster, program: Members) {
    this.#cluster = cluster;
    this.#program = program;
  }

  /** Adds the containers' logs to a failure. */
  async explain(t: ExecutionContext, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      t.log(await this.describe());
      throw error;
    }
  }

  async interruptEach(t: ExecutionContext): Promise<void> {
    const before = await this.placement();
    for (const hosts of before) t.deepEqual(hosts.toSorted(), ["h1", "h2", "h3"]);
    await this.untilWhole();
    await this.prepare();
    for (const daemon of this.#cluster.daemons) {
      await this.interrupt(daemon);
      await this.untilWhole();
      await this.untilAllKeysAreRead();
    }
    t.deepEqual(await this.placement(), before);
  }

  /** By load alone, no member would then go to this host. */
  async loadFirstHost(): Promise<void> {
    const load = ["--name", "load", "--replicas", "2", "--constraint", "node.hostname==h1"];
    await this.#cluster.daemon(1).must("service", "create", "--detach", ...load, IMAGE);
  }

  /** Returns the warnings of `up`. */
  async deploy({ files, images }: Program): Promise<string> {
    const manager = this.#cluster.daemon(1);
    await importImages(this.#cluster.rig.hosts, images);
    const folder = await ProjectFolder.create(manager, "shop");
    const names = ["compose.yaml", "compose.override.yaml"];
    for (const [index, text] of files.entries()) await folder.write(names[index]!, text);
    const variables = images.map((name) => `${name.toUpperCase()}_IMAGE=${tagOf(name)}\n`);
    await folder.write(".env", variables.join(""));
    const { code, stdout, stderr } = await folder.attempt("skein up --wait-timeout 400");
    if (code !== 0) throw new Error(`skein up: exit ${code}\n${stdout}${stderr}`);
    return stderr;
  }

  /** Returns the hosts of each role's members, once Skein counts them all as running. */
  async placement(): Promise<readonly (readonly string[])[]> {
    const manager = this.#cluster.daemon(1);
    const hostsOf = async (service: string): Promise<string> => {
      let hosts: readonly string[] = [];
      const runs = async (): Promise<boolean> =>
        (hosts = Object.keys(await this.#cluster.spread(manager, service))).length > 0;
      await until(`${service} runs`, runs, PATIENCE);
      return hosts.join();
    };
    const { roles } = this.#program;
    return Promise.all(roles.map((role) => Promise.all(servicesOf(role).map(hostsOf))));
  }

  async prepare(): Promise<void> {
    const { prepare = "true" } = this.#program;
    const { code } = await this.#run(this.#cluster.daemon(1), prepare, "", 60);
    if (code !== 0) throw new Error("The cluster cannot be prepared");
  }

  async untilWhole(): Promise<void> {
    await this.placement();
    for (const daemon of this.#cluster.daemons) {
      const isWhole = async (): Promise<boolean> =>
        (await this.#run(daemon, this.#program.isWhole)).code === 0;
      await until(`the member on ${daemon.name} sees the whole cluster`, isWhole, PATIENCE);
    }
  }

  async untilAllKeysAreRead(): Promise<void> {
    for (const daemon of this.#cluster.daemons) {
      const hasAll = async (): Promise<boolean> => {
        const { stdout, stderr } = await this.#run(daemon, this.#program.read);
        const found = new Set(stdout.match(/key\d+/g));
        const missing = this.#acknowledged.filter((key) => !found.has(key));
        this.#lastFailure = `missing: ${missing.join(" ")} ${stderr}`;
        return missing.length === 0;
      };
      await until(`the member on ${daemon.name} has every acknowledged key`, hasAll, PATIENCE);
    }
  }

  /** Cuts the host's power during writes, and restores it once both other members have served without it. */
  async interrupt(victim: Daemon): Promise<void> {
    const { rig, daemons } = this.#cluster;
    const others = daemons.filter((each) => each !== victim);
    await this.#untilWritten(victim);
    await this.whileWriting(others, async () => {
      // Without the cut, the kernel would close the connections of the killed processes.
      await rig.network.cut(victim.name);
      if (this.#program.writesWhileCut) await this.#write(victim);
      await victim.host.crash();
      await victim.kill();
      await this.#cluster.untilDown(victim.name, others[0]!);
    });
    for (const daemon of others) await this.#untilWritten(daemon);
    await this.whileWriting(others, async () => {
      await rig.network.heal(victim.name);
      await victim.host.startEngine();
      await victim.start();
      await this.#cluster.untilReady(3, others[0]);
    });
    await this.#untilWritten(victim);
  }

  /** Returns the last failure, and the end of each container's log. */
  async describe(): Promise<string> {
    const parts = [this.#lastFailure];
    for (const { host } of this.#cluster.daemons) {
      const format = ["--format", "{{.Names}} {{.Status}}"];
      const { stdout } = await host.attemptDocker(
        "ps",
        "--all",
        "--filter",
        "name=shop_",
        ...format,
      );
      for (const line of stdout.split("\n").filter(Boolean).slice(0, 4)) {
        const log = await host.attemptDocker("logs", "--tail", "40", line.split(" ")[0]!);
        parts.push(`--- ${host.name} ${line}\n${log.stdout}${log.stderr}`);
      }
    }
    return parts.join("\n");
  }

  async whileWriting(daemons: readonly Daemon[], work: () => Promise<void>): Promise<void> {
    const done = new AbortController();
    const write = async (): Promise<void> => {
      while (!done.signal.aborted) {
        await this.#write(daemons[this.#attempts % daemons.length]!);
        await setTimeout(WRITE_PAUSE_MS);
      }
    };
    await Promise.all([write(), work().finally(() => done.abort())]);
  }

  #untilWritten(daemon: Daemon): Promise<void> {
    return until(`the member on ${daemon.name} takes a write`, () => this.#write(daemon), PATIENCE);
  }

  async #write(daemon: Daemon): Promise<boolean> {
    const key = `key${this.#attempts++}`;
    const { code } = await this.#run(daemon, this.#program.write, key);
    if (code === 0) this.#acknowledged.push(key);
    return code === 0;
  }

  async #run(
    daemon: Daemon,
    script: string,
    argument = "",
    seconds = SCRIPT_SECONDS,
  ): Promise<Outcome> {
    const names = [`shop_${this.#program.roles[0]}`];
    const [id = "no-member"] = await daemon.host.containerIds({ name: names });
    const command = [
      "timeout",
      "-s",
      "KILL",
      String(seconds),
      "sh",
      "-exc",
      script,
      "sh",
      argument,
    ];
    const outcome = await daemon.host.attemptDocker("exec", id, ...command);
    if (outcome.code !== 0)
      this.#lastFailure = `${daemon.name}: ${outcome.stdout}${outcome.stderr}`;
    return outcome;
  }
}

function servicesOf(role: string): readonly string[] {
  return [1, 2, 3].map((number) => `shop_${role}${number}`);
}
