import { once } from "node:events";
import { cp, mkdtemp, writeFile } from "node:fs/promises";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import { Prng } from "../../../src/base/prng.ts";
import { volumeSummary } from "../../../src/features/volumes/json/volume-json.ts";
import type { VolumeSummary } from "../../../src/model/generated/types.ts";
import type { HostsScene } from "../hosts/scene.ts";
import { archiveOf, type ImageName } from "../projects/debian-images.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { send, type Answer, type Target } from "../proxy/client.ts";
import { run, until } from "../rig/shell.ts";
import type { NodeJson } from "../skein/cluster.ts";
import { PATIENCE } from "../standby/scene.ts";
import { VOLUMES } from "../year/evidence.ts";
import { rentHosts } from "../year/install.ts";
import { rolesOf } from "../year/observe.ts";
import { Server } from "../year/server.ts";
import type { Roles } from "../year/step.ts";
import { Visitors, type Habits } from "../year/visitors.ts";

/** The hosts of `npm run year`, with a project from `test/fixtures/visited`. Its volume `data` stands for all. */
export class VisitedScene {
  readonly hosts: HostsScene;
  readonly servers: readonly Server[];
  readonly #away = new Set<Server>();
  #ca = "";

  private constructor(hosts: HostsScene) {
    this.hosts = hosts;
    this.servers = hosts.systems.map((system) => new Server(hosts.rig, system));
  }

  static async up(): Promise<VisitedScene> {
    return new VisitedScene(await rentHosts(process.execPath));
  }

  get living(): readonly Server[] {
    return this.servers.filter((server) => !this.#away.has(server));
  }

  async deploy(project: string, images: readonly ImageName[]): Promise<void> {
    const { hosts, servers } = this;
    const engines = servers.map(({ system }) => ({ socketPath: system.path("/run/docker.sock") }));
    await importCaddy(engines, "current");
    for (const name of images) {
      const load = ["load", "--input", await archiveOf(name)];
      await Promise.all(
        engines.map(({ socketPath }) => run(["docker", "--host", `unix://${socketPath}`, ...load])),
      );
    }
    await hosts.addLoopDevices();
    await cp(join("test/fixtures/visited", project), hosts.folder, { recursive: true });
    await hosts.sh(`skein node add ${servers.map(({ name }) => `root@${name}`).join(" ")}
      skein proxy enable --image ${CADDY_IMAGES.current} --acme-directory https://127.0.0.1/unused
      skein up`);
    this.#ca = await hosts.sh("skein proxy cert root");
    await Promise.all(servers.map(({ disk }) => disk.run('sync -f "$1"')));
  }

  send({ address }: Server, request: Omit<Target, "address">): Promise<Answer> {
    return send({ address, ca: this.#ca, ...request });
  }

  /** Repeats a request until its answer matches, and returns that answer. */
  async untilAnswered(request: Omit<Target, "address">, answer: RegExp): Promise<string> {
    let last = "";
    const isDone = async (): Promise<boolean> =>
      answer.test(
        (last = await this.send(this.servers[0]!, request).then(({ text }) => text, String)),
      );
    await until(`${request.path} answers ${answer.source}`, isDone, PATIENCE).catch(
      (error: unknown) => Promise.reject(new Error(`${String(error)}\n${last}`)),
    );
    return last;
  }

  invite(seed: number, habits?: Habits): Visitors {
    return new Visitors(this.servers, this.#ca, new Prng(seed), habits);
  }

  /** Asks only the other hosts during `fault`. */
  async without(server: Server, fault: () => Promise<void>): Promise<void> {
    this.#away.add(server);
    await fault().finally(() => this.#away.delete(server));
  }

  async roles(): Promise<Roles> {
    return rolesOf(this, { volumes: [await this.#volume()] });
  }

  async leader(): Promise<Server> {
    let leader: Server | undefined;
    const isElected = async (): Promise<boolean> => {
      const nodes = await this.#read<readonly NodeJson[]>("/nodes");
      const name = nodes.find((node) => node.ManagerStatus?.Leader)?.Description.Hostname;
      return (leader = this.servers.find((server) => server.name === name)) !== undefined;
    };
    await until("a host leads", isElected, PATIENCE);
    return leader!;
  }

  async incidents(): Promise<readonly IncidentJson[]> {
    return this.#read("/skein/incidents");
  }

  /** Waits until the sites answer through each living host. */
  untilServed(visitors: Visitors): Promise<void> {
    const startMs = Date.now();
    const hosts = this.living.map(({ name }) => name);
    return until("the sites are served", () => visitors.areServed(hosts, startMs), PATIENCE);
  }

  /** Waits until the standby has every write from before this call. */
  untilCopied(): Promise<void> {
    const startMs = Date.now();
    const isCopied = async (): Promise<boolean> =>
      ((await this.#volume()).standby?.copiedMs ?? 0) >= startMs;
    return until("the data is copied", isCopied, PATIENCE);
  }

  /** After a failure of `work`, saves the visits and the hosts' logs, and names their folder. */
  async explain(visitors: Visitors, work: () => Promise<boolean>): Promise<void> {
    let isFine = false;
    try {
      isFine = await work();
    } finally {
      if (!isFine) console.log(`Visits and logs: ${await this.#save(visitors)}`);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.hosts[Symbol.asyncDispose]();
  }

  async #save({ visits }: Visitors): Promise<string> {
    const folder = await mkdtemp("build/visitors-");
    await writeFile(join(folder, "visits.json"), JSON.stringify(visits));
    const script = "journalctl -u skeind -o short-iso-precise; skein status; skein incidents";
    for (const { name, system } of this.servers)
      await writeFile(join(folder, `${name}.log`), (await system.attempt(script)).stdout);
    return folder;
  }

  async #volume(): Promise<VolumeSummary> {
    return volumeSummary.read(await this.#read(`/skein/volumes/${VOLUMES[0]}`), "");
  }

  /** Polls with the CLI would take much of the CPU time. */
  async #read<T>(path: string): Promise<T> {
    let body: unknown;
    const ask = async (): Promise<boolean> => {
      const socketPath = this.living[0]!.system.path("/run/skein/skein.sock");
      const request = get({ socketPath, path, agent: false, signal: AbortSignal.timeout(3000) });
      const [response] = (await once(request, "response")) as [IncomingMessage];
      body = await json(response);
      return response.statusCode === 200;
    };
    await until(`${path} answers`, () => ask().catch(() => false), PATIENCE);
    return body as T;
  }
}
