import { cp, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../../src/base/errors.ts";
import { importImages, tagOf } from "../projects/debian-images.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { send } from "../proxy/client.ts";
import { Pebble } from "../proxy/pebble.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { startRegistry } from "../rig/registry.ts";
import { installBuildx } from "../images/support.ts";
import { volumeSummary } from "../../../src/features/volumes/json/volume-json.ts";

/** Every host has its own copy of the project at this path. */
export const FOLDER = "/srv/shop";
const PATH = "/cgi-bin/rows";
const PATIENT = { withinMs: 90_000, everyMs: 500 };

/** Three managers with the project of `test/fixtures/recovery`. */
export class RecoveryScene {
  readonly cluster: Cluster;
  /** The manual's host1 to host3. At the start of a procedure, host2 has the data. */
  hosts: readonly [Daemon, Daemon, Daemon];
  /** Their node ids at that time. */
  ids: readonly string[] = [];
  token = "";
  /** An empty registry of the rig. The engines have their images under its name. */
  #registry = "";
  #root = "";
  #rowCount = 0;

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.hosts = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
  }

  static async up(): Promise<RecoveryScene> {
    return new RecoveryScene(await Cluster.up({ hosts: 3 }, { managers: 3, nodes: 3 }));
  }

  async deploy(): Promise<void> {
    const [{ hosts }, [{ host: first }, home]] = [this.cluster.rig, this.hosts];
    await Promise.all([importImages(hosts, ["postgres"]), importCaddy(hosts, "current")]);
    this.#registry = await startRegistry(first);
    for (const daemon of this.hosts) {
      for (const image of [IMAGE, tagOf("postgres"), CADDY_IMAGES.current])
        await daemon.host.docker("tag", image, `${this.#registry}/${image}`);
      await installBuildx(daemon.host);
      await checkOut(daemon);
      await daemon.host.exec(["mount", "--bind", join(daemon.host.directory, "srv"), "/srv"]);
    }
    // The route needs no ACME server, but a test must never reach the public one.
    const { directoryUrl } = await Pebble.start(first, first.address);
    await this.shell(
      home,
      `skein proxy enable --email ops@example.org --image ${this.#registry}/${CADDY_IMAGES.current} --acme-directory ${directoryUrl}`,
    );
    await this.shell(home, "skein up");
    this.#root = await this.shell(home, "until skein cert root; do sleep 1; done");
    this.token = await this.cluster.token("manager");
  }

  /** Adds a row, and names the hosts for the next procedure. */
  async begin(): Promise<void> {
    const { copies } = volumeSummary.read(await this.hosts[0].read("/skein/volumes/shop_db"), "");
    const home = this.hosts.find(({ name }) => name === copies[0]?.hostname)!;
    const [first, third] = this.hosts.filter((each) => each !== home);
    this.hosts = [first!, home, third!];
    this.ids = await Promise.all(this.hosts.map(idOf));
    const query = `?${++this.#rowCount}`;
    await this.#untilRows("the new row is stored", () => fetchRows(home, query));
  }

  /** Runs a script in the project's folder. */
  shell({ host, socket, installation }: Daemon, script: string): Promise<string> {
    const skein = `skein() { ${installation.skein.map((word) => `'${word}'`).join(" ")} "$@"; }`;
    const env = {
      SKEIN_HOST: `unix://${socket}`,
      DOCKER_CONFIG: join(host.directory, "docker-config"),
      REGISTRY: this.#registry,
      SKEIN_BACKUP_PASSPHRASE: "correct horse battery",
    };
    return host.exec(["sh", "-ec", `${skein}\ncd ${FOLDER}\n${script}`], {
      env,
      timeoutMs: 240_000,
    });
  }

  /** Cuts the power, and starts a machine without state or data in the host's place. */
  async replace(daemon: Daemon): Promise<void> {
    const { host } = daemon;
    await host.crash();
    await daemon.wipe();
    for (const part of ["containers", "volumes", "network"])
      await host.exec([
        "sh",
        "-c",
        'grep -o " $0/[^ ]*" /proc/mounts | xargs -r umount -l; rm -r "$0"',
        join(host.directory, "data", part),
      ]);
    await host.exec([
      "sh",
      "-c",
      "nft flush ruleset; ip -o link show type vxlan | cut -d: -f2 | xargs -r -n1 ip link del",
    ]);
    await checkOut(daemon);
    await host.startEngine();
    await daemon.start();
  }

  async join(daemon: Daemon): Promise<void> {
    await daemon.must("join", "--token", this.token, `${this.hosts[0].host.address}:2377`);
  }

  async promoteAll(): Promise<void> {
    await this.cluster.untilReady(3, this.hosts[0]);
    await this.hosts[0].must("node", "promote", ...this.hosts.map(({ name }) => name));
  }

  /** Waits until the cluster is complete, and its port and route return all rows through every node. */
  async untilRecovered(): Promise<void> {
    const [manager] = this.hosts;
    const isComplete = async (): Promise<boolean> => {
      const nodes = await this.cluster.nodes(manager);
      return (
        nodes.length === 3 &&
        nodes.every(
          ({ Status, ManagerStatus }) =>
            Status.State === "ready" && ManagerStatus?.Reachability === "reachable",
        )
      );
    };
    await until("exactly three managers are ready", isComplete, PATIENT);
    for (const service of ["db", "web", "worker"])
      await this.cluster.untilRunning(manager, `shop_${service}`, 1, PATIENT.withinMs);
    for (const daemon of this.hosts) {
      const target = {
        address: daemon.host.address,
        host: "shop.internal",
        path: PATH,
        ca: this.#root,
      };
      await this.#untilRows(`the port answers on ${daemon.name}`, () => fetchRows(daemon));
      await this.#untilRows(
        `the route answers on ${daemon.name}`,
        async () => (await send(target)).text,
      );
    }
  }

  /** Lists the containers, networks, interfaces, rules and files of node ids that have ended. */
  async leftovers(): Promise<readonly string[]> {
    const current = await Promise.all(this.hosts.map(idOf));
    const ended = this.ids.filter((id) => !current.includes(id));
    const owner = `--format '{{.ID}} {{.Label "io.skein.owner"}}'`;
    const script = `docker ps -a ${owner}; docker network ls ${owner}; ip link; nft list tables; iptables -S; ls /run/skein-tasks`;
    const lists = await Promise.all(this.hosts.map((daemon) => this.shell(daemon, script)));
    return lists
      .flatMap((list) => list.split("\n"))
      .filter((line) => ended.some((id) => line.includes(id.slice(0, 12))));
  }

  describe(): Promise<string> {
    const script =
      "exec 2>&1; set +e; skein node ls; skein volume ls; skein explain shop_db; skein explain shop_web; skein proxy ls; true";
    return this.shell(this.hosts[0], script);
  }

  async #untilRows(what: string, read: () => Promise<string>): Promise<void> {
    const rows = Array.from({ length: this.#rowCount }, (_, at) => at + 1).join(" ");
    let last = "";
    const hasRows = async (): Promise<boolean> =>
      (last = await read().catch(messageOf)) === `${rows} / ${rows} / ${rows}\n`;
    await until(what, hasRows, PATIENT).catch((error: unknown) => {
      throw new Error(`${messageOf(error)}: ${last}`);
    });
  }
}

async function checkOut({ host }: Daemon): Promise<void> {
  const folder = join(host.directory, FOLDER);
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  await cp("test/fixtures/recovery", folder, { recursive: true });
}

async function fetchRows({ host }: Daemon, query = ""): Promise<string> {
  const signal = AbortSignal.timeout(5000);
  return (await fetch(`http://${host.address}:8080${PATH}${query}`, { signal })).text();
}

async function idOf(daemon: Daemon): Promise<string> {
  return (await daemon.read<{ Swarm: { NodeID: string } }>("/info")).Swarm.NodeID;
}
