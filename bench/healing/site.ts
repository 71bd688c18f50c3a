import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { must } from "../../src/base/assert.ts";
import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import type { Host } from "../../test/e2e/rig/host.ts";
import { startRegistry } from "../../test/e2e/rig/registry.ts";
import { until } from "../../test/e2e/rig/shell.ts";
import { Daemon } from "../../test/e2e/skein/daemon.ts";
import { call, get } from "../swarm/api.ts";
import { leaderOf, type ClusterMember, type Contender } from "../swarm/contender.ts";
import { PARTS, PROJECT, composeFile, type Layout, type Part } from "./project.ts";

/** The kernel of a host in the rig outlasts a power cut. */
const FORGET_NETWORK = `nft flush ruleset; conntrack -F
for link in $(ls /sys/class/net); do case $link in lo|eth0) ;; *) ip link del $link;; esac; done`;

interface NodeJson {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: object;
  readonly Description: { readonly Hostname: string };
}

/** The project on one side's cluster, with the faults of its hosts. */
export class Site {
  readonly cluster: Contender;
  readonly hosts: readonly Host[];
  readonly #off = new Set<string>();

  private constructor(cluster: Contender) {
    this.cluster = cluster;
    this.hosts = cluster.rig.hosts.slice(0, cluster.members.length);
  }

  /** The rig needs a spare host, for a registry. */
  static async deploy(cluster: Contender, layout: Layout, isLocalFirst: boolean): Promise<Site> {
    const site = new Site(cluster);
    const first = cluster.rig.host(1);
    const image = `${await startRegistry(cluster.rig.host(site.hosts.length + 1))}/site:1`;
    await first.docker("tag", IMAGE, image);
    await first.docker("push", image);
    await site.#label((part, name) => layout[part].includes(name));
    const file = join(first.directory, PROJECT, "compose.yaml");
    await mkdir(join(first.directory, PROJECT));
    await writeFile(file, composeFile(cluster.name, image, isLocalFirst));
    if (cluster.name === "docker")
      await first.docker("stack", "deploy", "--compose-file", file, PROJECT);
    else await new Daemon(first).must("compose", "--file", file, "up");
    for (const part of PARTS)
      for (const name of layout[part])
        await until(
          `${cluster.name} runs ${part} on ${name}`,
          async () => (await site.#containers(part, name)).length === 1,
          { everyMs: 250 },
        );
    return site;
  }

  /** Lets the services run on every node. Docker's database stays, because it would start empty elsewhere. */
  async release({ db }: Layout): Promise<void> {
    const isSkein = this.cluster.name === "skein";
    await this.#label((part, name) => part !== "db" || isSkein || db.includes(name));
    const { host } = await leaderOf(this.cluster.members);
    if (host !== "h1") throw new Error(`the leader of ${this.cluster.name} is ${host}, not h1`);
  }

  isOn({ name }: Host): boolean {
    return !this.#off.has(name);
  }

  async powerOff(names: readonly string[]): Promise<void> {
    for (const name of names) this.#off.add(name);
    // Cut first, so that no peer sees a connection close.
    await Promise.all(names.map((name) => this.cluster.rig.network.cut(name)));
    for (const host of names.map((name) => this.#host(name))) {
      await host.crash();
      await host.attempt(["sh", "-c", FORGET_NETWORK]);
    }
  }

  /** Starts skeind after the engine, as its unit does. */
  async powerOn(name: string): Promise<void> {
    this.#off.delete(name);
    await this.cluster.rig.network.heal(name);
    await this.#host(name).startEngine();
    if (this.cluster.name === "skein") await this.#member(name).restart();
  }

  async reboot(name: string): Promise<void> {
    await this.powerOff([name]);
    await this.powerOn(name);
  }

  /** Restarts the program that is the node: skeind, or Docker's engine. */
  async restartDaemon(name: string): Promise<void> {
    await this.#member(name).stop();
    await this.#member(name).restart();
  }

  /** `fault` comes first, and may leave the engine unable to answer. */
  async crash(
    parts: readonly Part[],
    name: string,
    fault?: (host: Host) => Promise<void>,
  ): Promise<void> {
    const pids = await Promise.all(parts.map((part) => this.#pid(part, name)));
    await fault?.(this.#host(name));
    for (const pid of pids) process.kill(pid, "SIGKILL");
  }

  async #pid(part: Part, name: string): Promise<number> {
    const id = must((await this.#containers(part, name))[0], `a container of ${part}`);
    const { State } = await this.#host(name).getJson<{ State: { Pid: number } }>(
      `/containers/${id}/json`,
    );
    if (State.Pid <= 0) throw new Error(`${part} does not run`);
    return State.Pid;
  }

  async #label(allows: (part: Part, name: string) => boolean): Promise<void> {
    const { socket } = this.#member("h1");
    for (const { name } of this.hosts) {
      const Labels = Object.fromEntries(
        PARTS.filter((part) => allows(part, name)).map((part) => [part, "yes"]),
      );
      await until(`${name} has its labels`, async () => {
        const nodes = await get<readonly NodeJson[]>(socket, "/nodes");
        const node = nodes?.find(({ Description }) => Description.Hostname === name);
        if (!node) return false;
        const path = `/nodes/${node.ID}/update?version=${node.Version.Index}`;
        return (await call(socket, "POST", path, { ...node.Spec, Labels }))?.status === 200;
      });
    }
  }

  #containers(part: Part, name: string): Promise<readonly string[]> {
    return this.#host(name).containerIds({
      label: [`com.docker.swarm.service.name=${PROJECT}_${part}`],
    });
  }

  #host(name: string): Host {
    return must(
      this.hosts.find((host) => host.name === name),
      name,
    );
  }

  #member(name: string): ClusterMember {
    return must(
      this.cluster.members.find(({ host }) => host === name),
      name,
    );
  }
}
