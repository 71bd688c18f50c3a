import { setTimeout as sleep } from "node:timers/promises";
import type { Prng } from "../../../src/base/prng.ts";
import { SITES, type Absence, type Allowance, type Deployment, type Span } from "./evidence.ts";
import type { Laptop } from "./laptop.ts";
import type { Server } from "./server.ts";
import type { Commit, Service, Shop } from "./shop.ts";
import type { Visitors } from "./visitors.ts";

/** The visitors get this long to find a release that `up` has deployed. */
const TRIAL_SECONDS = 10;

export interface YearEvent {
  readonly allowance: Allowance;
  readonly run: (step: Step) => Promise<unknown>;
}

export interface Production {
  readonly servers: readonly Server[];
  readonly laptop: Laptop;
  readonly shop: Shop;
  readonly visitors: Visitors;
  readonly signal: AbortSignal;
}

/** The hosts' roles before an event. `third` has no data. */
export type Roles = Readonly<Record<"home" | "standby" | "third", Server>>;

/** The actions of one event, and their record for the checks. */
export class Step {
  readonly laptop: Laptop;
  readonly shop: Shop;
  readonly roles: Roles;
  readonly prng: Prng;
  readonly deployments: Deployment[] = [];
  readonly undos: Span[] = [];
  readonly previews: number[] = [];
  readonly repairs: string[] = [];
  readonly absences: Absence[] = [];
  readonly #production: Production;

  constructor(production: Production, roles: Roles, prng: Prng) {
    this.laptop = production.laptop;
    this.shop = production.shop;
    this.roles = roles;
    this.prng = prng;
    this.#production = production;
  }

  get survivors(): readonly Server[] {
    return this.#production.servers.filter(
      ({ name }) => !this.absences.some(({ host, endMs }) => host === name && endMs === Infinity),
    );
  }

  /** Records the absence of a host during `fault`. */
  async lose(
    server: Server,
    fault: (server: Server) => Promise<unknown>,
    kind: Pick<Absence, "isDrain"> = {},
  ): Promise<void> {
    const absence = { ...kind, host: server.name, startMs: Date.now(), endMs: Infinity };
    this.absences.push(absence);
    await fault(server).finally(() => (absence.endMs = Date.now()));
  }

  sleep(seconds: number): Promise<void> {
    return sleep(seconds * 1000, undefined, { signal: this.#production.signal });
  }

  /** Returns false if `isTrue` does not hold in time. */
  async within(
    seconds: number,
    isTrue: () => boolean | Promise<boolean>,
    everySeconds = 0.25,
  ): Promise<boolean> {
    const deadline = Date.now() + seconds * 1000;
    while (!(await isTrue())) {
      if (Date.now() > deadline) return false;
      await this.sleep(everySeconds);
    }
    return true;
  }

  /** Waits until both sites answer through each of `servers`. */
  isServedWithin(seconds: number, servers = this.survivors): Promise<boolean> {
    const startMs = Date.now();
    const hosts = servers.map(({ name }) => name);
    return this.within(seconds, () => this.#production.visitors.areServed(hosts, startMs));
  }

  /** Runs `up`, and lets the visitors try the service. Returns the exit status. */
  async deploy(commit: Commit, service: Service = "web"): Promise<number> {
    await this.shop.checkOut(commit);
    const { code, stdout, stderr } = await this.laptop.attempt("up");
    if (`${stdout}${stderr}`.includes("The build failed")) throw new Error("the build failed");
    const { version } = commit[service];
    const site = SITES[service];
    const startMs = Date.now();
    await this.within(TRIAL_SECONDS, () =>
      this.#production.visitors
        .since(startMs)
        .some((visit) => visit.site === site && visit.version === version),
    );
    this.deployments.push({ site, version, code, startMs, endMs: Date.now() });
    return code;
  }

  /** Deploys a good commit, which becomes the main branch. */
  async release(commit: Commit, service: Service = "web"): Promise<void> {
    const code = await this.deploy(commit, service);
    if (code !== 0) throw new Error(`up of a good release exited with ${code}`);
    this.shop.main = commit;
  }

  /** Gives up the writes from `startMs` until `work` has succeeded. After a failure, a repair repeats it. */
  async undo(startMs: number, work: () => Promise<unknown>): Promise<void> {
    const span = { startMs, endMs: Infinity };
    this.undos.push(span);
    await work();
    span.endMs = Date.now();
  }

  async repair(line: string): Promise<void> {
    this.repairs.push(`skein ${line}`);
    await this.laptop.must(line);
  }

  /** The repair for a fault without a known cause. */
  async reboot(servers: readonly Server[]): Promise<void> {
    this.repairs.push(...servers.map(({ name }) => `ssh ${name} reboot`));
    await this.laptop.attempt("status");
    await Promise.all(servers.map((server) => server.reboot(() => Promise.resolve())));
    const areReady = async (): Promise<boolean> =>
      ((await this.laptop.attempt("node ls")).stdout.match(/ Ready /g)?.length ?? 0) >=
      servers.length;
    await this.within(60, areReady, 2);
  }
}
