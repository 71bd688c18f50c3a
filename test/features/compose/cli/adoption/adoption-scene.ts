import { OperationalError } from "../../../../../src/base/errors.ts";
import { CUTOVERS } from "../../../../../src/manager/replicated-store/records/project-records.ts";
import type { Cutover } from "../../../../../src/model/generated/types.ts";
import { mountsOf } from "../../../../../src/model/task/named-volumes.ts";
import { InstantClock } from "../../../../cli/run-in-process.ts";
import type { Simulation } from "../../../../simulator/simulation.ts";
import {
  IMAGES,
  plain,
  type Result,
  type SharedCluster,
} from "../../../../manager/access/shared-cluster.ts";
import type { SimCompose } from "../../../../simulator/compose.ts";
import type { SimVolumes } from "../../../../simulator/volumes.ts";
import { LINE, openCluster } from "../../cover/cover-scene.ts";

export const ADOPT = "up --adopt --yes";
export const HAND_BACK = "down --to-compose m1 --yes";
/** Enough for a lock to expire, and for the way back. */
export const SETTLE_MS = 90_000;

const DB = "shop-db-1";
const IMAGE_ID = `sha256:${"e".repeat(64)}`;
const MOUNTS = { "/named": "shop_db", "/unnamed": "f".repeat(64), "/files": "/srv/data" };

type OnCall = (path: string, request: unknown) => Promise<void>;

class RenewingClock extends InstantClock {
  readonly #sim: Pick<Simulation, "nowMs">;
  readonly #timers = new Map<() => void, number>();

  constructor(sim: Pick<Simulation, "nowMs">) {
    super();
    this.#sim = sim;
    this.onTick = () => {
      for (const [wake, atMs] of this.#timers)
        if (atMs <= sim.nowMs && this.#timers.delete(wake)) wake();
    };
  }

  override after(ms: number, wake: () => void): () => void {
    this.#timers.set(wake, this.#sim.nowMs + ms);
    return () => void this.#timers.delete(wake);
  }
}

/** Compose runs a database on m1, with each kind of data. Every start of it is a write to all of them. */
export class AdoptionScene implements AsyncDisposable {
  readonly shop: SharedCluster;
  readonly compose: SimCompose;
  /** Starts that have met outdated data, or the other side's containers. */
  readonly violations: string[] = [];
  #writes = "";

  private constructor(shop: SharedCluster) {
    const volumes = shop.scene.volumesOn("m1");
    this.shop = shop;
    this.compose = volumes.compose;
    for (const source of Object.values(MOUNTS))
      if (source.startsWith("/")) volumes.setPath(source, "");
      else volumes.create(source);
    this.compose.onStart = ({ mounts }) => {
      if (this.#hasTasks()) this.violations.push("Compose has started beside a task");
      this.#write(volumes, Object.values(mounts));
    };
    for (const { engine } of shop.cluster.machines) {
      const { onStart } = engine;
      engine.onStart = (task) => {
        onStart(task);
        if (this.compose.running.length > 0)
          this.violations.push("a task has started beside Compose");
        const sources = mountsOf(task.spec).map(({ source }) => source);
        if (sources.length > 0) this.#write(engine.volumes, sources);
      };
    }
    this.#describeEngine();
    this.composeUp();
  }

  static async open({ hasPool = true, web = {} } = {}): Promise<AdoptionScene> {
    const scene = new AdoptionScene(await openCluster());
    scene.write({ hasPool, web });
    await scene.shop.cluster.sim.advance(5_000);
    return scene;
  }

  write({ hasPool = true, web = {} } = {}): void {
    const db = plain({ volumes: ["db:/named", "/unnamed", "/srv/data:/files"] });
    const services = { db, web: plain({ depends_on: ["db"], ...web }) };
    this.shop.write(services, { ...(hasPool && LINE), volumes: { db: {} } });
  }

  /** Runs an admin's command, which renews its lock as the cluster's time passes. */
  run(line: string, options: Parameters<SharedCluster["run"]>[2] = {}): Promise<Result> {
    return this.shop.run("admin", line, {
      ...options,
      clock: new RenewingClock(this.shop.cluster.sim),
    });
  }

  async must(line: string): Promise<string> {
    const { code, text } = await this.run(line);
    if (code !== 0) throw new Error(`skein ${line}: ${text}`);
    return text;
  }

  composeUp(): void {
    this.compose.up(DB, MOUNTS);
  }

  /** Names the sides that run the whole project. A part of it counts as "some services". */
  get runners(): readonly string[] {
    const running = ["shop_db", "shop_web"].filter(
      (name) => this.shop.scene.hostsOf(name).length > 0,
    );
    return [
      ...(this.compose.running.length > 0 ? ["compose"] : []),
      ...(running.length > 0 ? [running.length === 2 ? "skein" : "some services"] : []),
    ];
  }

  get cutover(): Cutover | undefined {
    return this.shop.cluster.view((tx) => CUTOVERS.get(tx, "shop"));
  }

  /** Calls `act` once, when a cutover is first stored in this state. */
  when(isDue: (cutover: Cutover) => boolean, act: () => void): void {
    let hasActed = false;
    this.shop.cluster.witness(({ changes }) => {
      const resources = changes.flatMap(({ kind, object }) => (kind === "resource" ? object : []));
      if (hasActed || !CUTOVERS.valuesIn(resources).some(isDue)) return;
      hasActed = true;
      act();
    });
  }

  settle(ms = SETTLE_MS): Promise<void> {
    return this.shop.cluster.sim.advance(ms);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.shop[Symbol.asyncDispose]();
  }

  #hasTasks(): boolean {
    return this.runners.some((each) => each !== "compose");
  }

  #write(volumes: SimVolumes, sources: readonly string[]): void {
    const next = `${this.#writes}x`;
    for (const source of sources) {
      const isPath = source.startsWith("/");
      const data = isPath ? volumes.paths.get(source) : volumes.get(source)?.data;
      if (data !== this.#writes)
        this.violations.push(`${source} has "${data}", not "${this.#writes}"`);
      if (isPath) volumes.setPath(source, next);
      else if (data !== undefined) volumes.write(source, next);
    }
    this.#writes = next;
  }

  /** Shows the simulated container to the client. */
  #describeEngine(): void {
    const { routes } = this.shop;
    const Labels = { "com.docker.compose.project": "shop", "com.docker.compose.service": "db" };
    const RepoDigests = [`app.invalid/app@sha256:${"a".repeat(64)}`];
    routes[`GET /images/${IMAGE_ID}/json`] = { json: { Id: IMAGE_ID, RepoDigests } };
    routes["GET /containers/json"] = () => ({
      json: [...this.compose.containers.values()].map(({ id, name, mounts, isRunning }) => {
        const Mounts = Object.entries(mounts).map(([Destination, source]) => ({
          ...(source.startsWith("/")
            ? { Type: "bind", Source: source }
            : { Type: "volume", Name: source }),
          Destination,
          RW: true,
        }));
        const summary = { Id: id, Names: [`/${name}`], Image: IMAGE_ID, Labels, Mounts };
        const Config = { Image: IMAGES.app, Labels };
        const more = {
          Name: `/${name}`,
          Config,
          HostConfig: {},
          NetworkSettings: { Networks: {} },
        };
        routes[`GET /containers/${id}/json`] = {
          json: { ...summary, ...more, State: { Running: isRunning } },
        };
        return { ...summary, State: isRunning ? "running" : "exited" };
      }),
    });
  }
}

/**
 * Fails every request to the leader once `isDead` holds. The daemon releases the lock of a killed
 * process, but does not notice a lost connection.
 */
export function dying(death: "killed" | "lost", isDead: (path: string) => boolean): OnCall {
  let hasDied = false;
  return async (path, request) => {
    hasDied ||= isDead(path);
    const isUnlock = (request as { readonly unlock?: boolean }).unlock === true;
    if (hasDied && !(isUnlock && death === "killed"))
      throw new OperationalError("failedPrecondition", death);
  };
}

/** Counts a command's steps: its writes, and the first of each series of equal reads. */
export function stepCounter(): (path: string) => number {
  let count = 0;
  let reads = new Set<string>();
  return (path) => {
    const isRead = /\/(Get|List)\w*$/.test(path);
    if (!isRead || !reads.has(path)) count++;
    reads = isRead ? reads.add(path) : new Set();
    return count;
  };
}
