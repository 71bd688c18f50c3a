import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { ProjectFolder } from "../projects/project-folder.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { imageArchive, importArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { addressOf } from "../rig/network.ts";
import { startRegistry } from "../rig/registry.ts";
import { Rig } from "../rig/rig.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { PATIENCE, StandbyScene } from "../standby/scene.ts";
import { Chat, type Post } from "./chat.ts";
import { OwnDisk } from "./own-disk.ts";
import { PAGE, shopServices, type Services } from "./project.ts";
import { isServed } from "./visit.ts";

export interface SiteOptions {
  /** Serves the site through the proxy too. */
  readonly hasRoute?: boolean;
  readonly standby?: "auto" | "manual";
  /** The hosts that get an `OwnDisk`. */
  readonly disks?: readonly string[];
  readonly diskGibibytes?: number;
  /** The hosts on which a service begins, if not those of `FIRST_HOSTS`. Later it may run anywhere. */
  readonly on?: Readonly<Record<string, readonly string[]>>;
  readonly change?: (services: Services) => void;
  /** Named volumes besides `data`. */
  readonly volumes?: readonly string[];
  /** Runs once the cluster exists, before the project. */
  readonly prepare?: (site: SickSite) => Promise<void>;
}

const FIRST_HOSTS = { web: ["h2", "h3"], cache: ["h1"], db: ["h2"] };
/** Seconds without a failure, after which the site counts as whole. */
const GOOD_VISITS = 8;
const HEALING_MS = 180_000;

/** The project `shop` on three managers, of which h1 leads at first. h4 has the registry. */
export class SickSite extends StandbyScene {
  readonly chat: Chat;
  readonly #t: ExecutionContext;
  readonly #options: SiteOptions;
  readonly #disks = new Map<string, OwnDisk>();
  #sick: Daemon | undefined;
  #faultMs = Date.now();
  registry = "";
  folder!: ProjectFolder;

  constructor(t: ExecutionContext, cluster: Cluster, chat: Chat, options: SiteOptions) {
    super(cluster);
    this.#t = t;
    this.chat = chat;
    this.#options = options;
  }

  override get living(): readonly Daemon[] {
    return super.living.filter((each) => each !== this.#sick);
  }

  override get manager(): Daemon {
    return this.living[0]!;
  }

  disk(hostname: string): OwnDisk {
    return this.#disks.get(hostname)!;
  }

  /** Call it just before a fault or repair. Logged times count from here, and commands and visitors avoid `sick`. */
  begin(title: string, sick?: string): void {
    this.#t.log(title);
    this.#sick = sick === undefined ? undefined : this.daemonOf(sick);
    this.#faultMs = Date.now();
  }

  /** Drops the frames between a host and the other nodes that match an nftables expression. `network.lose([])` ends that. */
  drop(hostname: string, match: string): Promise<void> {
    const others = this.cluster.daemons.flatMap(({ name }) => (name === hostname ? [] : name));
    return this.cluster.rig.network.lose([
      { from: [hostname], to: others, match },
      { from: others, to: [hostname], match },
    ]);
  }

  async pidOf(hostname: string, service: string): Promise<number> {
    const daemon = this.daemonOf(hostname);
    const [id] = await this.cluster.containersOn(daemon, `shop_${service}`);
    const { State } = await daemon.host.getJson<{ State: { Pid: number } }>(
      `/containers/${id}/json`,
    );
    if (State.Pid <= 0) throw new Error(`${service} does not run on ${hostname}`);
    return State.Pid;
  }

  /** Asks once through each healthy host. */
  async isWhole(path = PAGE): Promise<boolean> {
    const ways = this.#options.hasRoute ? (["port", "route"] as const) : (["port"] as const);
    const visits = ways.flatMap((way) =>
      this.living.map(({ host }) => isServed(host.address, way, path)),
    );
    return (await Promise.all(visits)).every(Boolean);
  }

  /** A fault may take some time to show, so wait for Skein's reaction first. */
  async untilWhole(path = PAGE, count = GOOD_VISITS): Promise<void> {
    const endMs = Date.now() + HEALING_MS;
    let sinceMs = Date.now();
    for (let good = 0; good < count;) {
      if (Date.now() > endMs) throw new Error(`The site still fails:\n${await this.#top()}`);
      const [isWhole] = await Promise.all([this.isWhole(path), sleep(1000)]);
      good = isWhole ? good + 1 : 0;
      if (!isWhole) sinceMs = Date.now();
    }
    this.#logTime("whole", sinceMs);
  }

  async untilPosted(pattern: RegExp): Promise<Post> {
    const find = (): Post | undefined =>
      this.chat.posts.find(({ atMs, text }) => atMs >= this.#faultMs && pattern.test(text));
    const isPosted = async (): Promise<boolean> => find() !== undefined;
    await until(`${pattern} is posted`, isPosted, { withinMs: HEALING_MS }).catch(
      async (error: unknown) => {
        this.#t.log(...this.chat.posts.map(({ text }) => text), await this.#top());
        throw error;
      },
    );
    const post = find()!;
    this.#logTime(`posted "${post.title}"`, post.atMs);
    return post;
  }

  async untilListed(hostname: string, isListed: boolean): Promise<void> {
    const { address } = this.daemonOf(hostname).host;
    const isSo = async (): Promise<boolean> => {
      const { code, stdout } = await this.manager.skein("entry", "-q");
      return code === 0 && stdout.split("\n").includes(address) === isListed;
    };
    const what = `${hostname} is ${isListed ? "on" : "off"} the entry list`;
    await until(what, isSo, { ...PATIENCE, everyMs: 2000 });
  }

  async start(): Promise<void> {
    const { cluster } = this;
    const { disks = [], diskGibibytes, prepare, standby } = this.#options;
    for (const name of disks)
      this.#disks.set(name, await OwnDisk.mount(this.daemonOf(name).host, diskGibibytes));
    [this.registry] = await Promise.all([
      startRegistry(cluster.rig.host(4)),
      ...cluster.daemons.map((each) => each.host.startEngine().then(() => each.start())),
    ]);
    await this.skein(`init --advertise-addr ${this.manager.host.address}`);
    for (const daemon of cluster.daemons.slice(1)) await cluster.join(daemon, "manager");
    await prepare?.(this);
    await this.#deploy();
    if (standby !== undefined) await this.untilCopied("shop_data");
    await this.untilWhole(PAGE, 2);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const disk of this.#disks.values()) await disk.thaw();
    this.chat.close();
    await this.cluster[Symbol.asyncDispose]();
  }

  async #deploy(): Promise<void> {
    const { hasRoute = false, standby, change, on, volumes = [] } = this.#options;
    const services = shopServices(hasRoute, standby);
    change?.(services);
    for (const [name, service] of Object.entries(services))
      services[name] = {
        image: service["image"] ?? (await this.#publish(name)),
        restart: "unless-stopped",
        init: true,
        ...service,
        deploy: { placement: { constraints: [`node.labels.${name}==1`] }, ...service.deploy },
      };
    const first: SiteOptions["on"] = { ...FIRST_HOSTS, ...on };
    const names = Object.keys(services);
    await this.#label((host) => names.filter((name) => first[name]?.includes(host) ?? true));
    if (hasRoute) await this.#enableProxy();
    this.folder = await ProjectFolder.create(this.manager, "shop");
    const declared = Object.fromEntries(["data", ...volumes].map((name) => [name, {}]));
    await this.folder.write("compose.yaml", JSON.stringify({ services, volumes: declared }));
    await this.folder.run("skein up");
    await this.#label(() => names);
  }

  /** Returns an image that only the registry has. */
  async #publish(name: string): Promise<string> {
    const { host } = this.manager;
    const [local, image] = [`rig.invalid/${name}:1`, `${this.registry}/${name}:1`];
    await importArchive(host.socketPath, local, await imageArchive());
    await host.docker("tag", local, image);
    await host.docker("push", image);
    await host.docker("rmi", local, image);
    return image;
  }

  async #label(servicesOf: (hostname: string) => readonly string[]): Promise<void> {
    for (const { name } of this.cluster.daemons) {
      const flags = servicesOf(name).map((each) => `--label-add ${each}=1`);
      if (flags.length > 0) await this.skein(`node update ${flags.join(" ")} ${name}`);
    }
  }

  async #enableProxy(): Promise<void> {
    const { hosts } = this.cluster.rig;
    await importCaddy(hosts.slice(0, 3), "current");
    const noAuthority = `--acme-directory https://${hosts[3]!.address}/none`;
    await this.skein(`proxy enable --detach --image ${CADDY_IMAGES.current} ${noAuthority}`);
  }

  async #top(): Promise<string> {
    const { stdout, stderr } = await this.manager.skein("top");
    return stdout + stderr;
  }

  #logTime(what: string, atMs: number): void {
    this.#t.log(`  ${what} after ${Math.round((atMs - this.#faultMs) / 1000)} s`);
  }
}

type SiteTest = (
  title: string,
  options: SiteOptions,
  body: (t: ExecutionContext, site: SickSite) => Promise<void>,
) => void;

/** Registers tests that start with a working site. */
export async function siteTests(): Promise<SiteTest> {
  const rigTest = await rigTests();
  return (title, options, body) =>
    rigTest(title, async (t) => {
      const rig = await Rig.up({ hosts: Array.from({ length: 4 }, () => ({ engine: "none" })) });
      const chat = new Chat();
      const flags = ["--board-webhook", await chat.listen(addressOf(rig.slot, 254))];
      const daemons = rig.hosts.slice(0, 3).map((host) => new Daemon(host, flags));
      await using site = new SickSite(t, new Cluster(rig, daemons), chat, options);
      await site.explain(t, async () => {
        await site.start();
        await body(t, site);
      });
    });
}
