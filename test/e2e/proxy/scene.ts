import type { ProxyStatusJson } from "../../../src/features/proxy/json/proxy-json.ts";
import { CONFIG_FILE } from "../../../src/model/proxy/reload.ts";
import type { Host } from "../rig/host.ts";
import type { EngineName } from "../rig/newer-engine.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { type Daemon, builtIn } from "../skein/daemon.ts";
import { programService, providePrograms } from "../skein/programs.ts";
import { CADDY_IMAGES, importCaddy } from "./caddy-image.ts";
import { echo, type Target } from "./client.ts";
import { Pebble } from "./pebble.ts";

/** A cluster with the proxy and the network `shop`, and an ACME server on one more host. */
export class ProxyScene {
  readonly cluster: Cluster;
  readonly pebble: Pebble;
  readonly hosts: readonly Host[];
  /** The daemon that receives commands. */
  manager: Daemon;
  readonly #root: string;

  private constructor(cluster: Cluster, pebble: Pebble, root: string) {
    this.cluster = cluster;
    this.pebble = pebble;
    this.hosts = cluster.daemons.map(({ host }) => host);
    this.manager = cluster.daemon(1);
    this.#root = root;
  }

  /** Names resolve to the last node. `engine` is that of the ACME server's host. */
  static async up(
    nodes: number,
    managers: number,
    installation = builtIn("."),
    engine: EngineName | "none" = "none",
  ): Promise<ProxyScene> {
    const hosts = [...Array.from({ length: nodes }, () => ({})), { engine }];
    const cluster = await Cluster.up({ hosts }, { managers, nodes, installation });
    try {
      const pebble = await Pebble.start(
        cluster.rig.host(nodes + 1),
        cluster.rig.host(nodes).address,
      );
      const scene = new ProxyScene(cluster, pebble, await pebble.root());
      await providePrograms(scene.hosts);
      await importCaddy(scene.hosts, "current");
      await scene.skein("network create shop");
      await scene.skein(
        `proxy enable --email ops@example.org --image ${CADDY_IMAGES.current} ` +
          `--acme-directory ${pebble.directoryUrl} --acme-ca ${pebble.serverCa}`,
      );
      return scene;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  skein(line: string): Promise<string> {
    return this.manager.must(...line.split(" "));
  }

  /** Creates a service that runs `web-app.ts`, without waiting for it. */
  async createApp(name: string, options: string): Promise<void> {
    const flags = `--detach --no-resolve-image --name ${name} --env NAME=${name} ${options}`;
    await this.manager.must("service", "create", ...programService("web-app", flags.split(" ")));
  }

  /** Verifies the certificate against the ACME server's root. */
  target(host: string, node = 1): Target {
    return { address: this.cluster.rig.host(node).address, host, ca: this.#root };
  }

  targets(host: string): readonly Target[] {
    return this.hosts.map((_, index) => this.target(host, index + 1));
  }

  /** Waits until the service answers on every node. */
  async untilServed(name: string, host: string, path = "/"): Promise<void> {
    let last = "";
    for (const target of this.targets(host)) {
      const isServed = async (): Promise<boolean> =>
        (last = await echo({ ...target, path }).then((each) => each.name, String)) === name;
      await until(`${host}${path} is served`, isServed, { withinMs: 120_000, everyMs: 100 }).catch(
        async (error: unknown) => {
          throw new Error(`${String(error)}: ${last}\n${await this.skein(`explain ${name}`)}`);
        },
      );
    }
  }

  /** Routes the path `/INDEX` too. Returns the time from the command's end until all nodes serve it. */
  async changeRoute(name: string, host: string, index: number): Promise<number> {
    const strip = "--label-add skein.route.strip-prefix=true";
    await this.skein(`service update --detach --route ${host},${host}/${index} ${strip} ${name}`);
    const startMs = performance.now();
    const waits = this.targets(host).map(async (target) => {
      const isServed = async () => (await echo({ ...target, path: `/${index}/a` })).url === "/a";
      await until(`/${index} is served`, isServed, { withinMs: 120_000, everyMs: 50 });
    });
    await Promise.all(waits);
    return performance.now() - startMs;
  }

  status(): Promise<ProxyStatusJson> {
    return this.manager.read<ProxyStatusJson>("/skein/proxy");
  }

  /** The ids of a service's containers on all hosts. */
  async containers(service = "skein-proxy"): Promise<readonly string[]> {
    const { cluster } = this;
    return (
      await Promise.all(cluster.daemons.map((each) => cluster.containersOn(each, service)))
    ).flat();
  }

  /** The configuration of the manager's proxy, with the rules that its node has added. */
  async loadedConfig(): Promise<string> {
    const [id = ""] = await this.cluster.containersOn(this.manager, "skein-proxy");
    return this.manager.host.docker("exec", id, "cat", `/run/secrets/${CONFIG_FILE}`);
  }

  async untilContainers(service: string, count: number): Promise<void> {
    const hasCount = async (): Promise<boolean> =>
      (await this.containers(service)).length === count;
    await until(`${service} has ${count} containers`, hasCount, {
      withinMs: 120_000,
      everyMs: 500,
    });
  }

  /** Waits until a new container has taken the place of each `old` one. */
  async untilReplaced(service: string, old: readonly string[]): Promise<void> {
    const isReplaced = async (): Promise<boolean> => {
      const ids = await this.containers(service);
      return ids.length === old.length && !ids.some((id) => old.includes(id));
    };
    await until(`${service} is replaced`, isReplaced, { withinMs: 120_000, everyMs: 500 });
  }

  /** Waits until `count` proxies have the current configuration, and all earlier ones have ended. */
  async untilSettled(count = this.hosts.length, withinMs = 120_000): Promise<void> {
    const isSettled = async (): Promise<boolean> =>
      (await this.status()).State === "running" && (await this.containers()).length === count;
    await until("the proxy has settled", isSettled, { withinMs, everyMs: 250 });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }
}
