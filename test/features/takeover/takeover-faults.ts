import type { Prng } from "../../../src/base/prng.ts";
import type { LogLine } from "../../simulator/log.ts";
import type { SimRun } from "../../random-runs/run.ts";
import { chance } from "../../support/random.ts";
import type { ManagerHost } from "./manager-host.ts";
import type { MixedGroup } from "./mixed-group.ts";

const KINDS = ["kill", "power", "pause", "isolate", "oneWay", "reset", "diskHang"] as const;
type Kind = (typeof KINDS)[number];

/** Log messages that start a short, critical phase. Faults at random times rarely hit one. */
const TRANSITIONS = new Set([
  "role changed",
  "membership changed",
  "manager admitted",
  "raft timing changed",
  "handing over the leadership",
  "asking Docker's manager for the leadership",
  "snapshot received",
]);

/** Injects faults at the operations of a takeover. Every fault ends by itself. */
export class TakeoverFaults {
  readonly #group: MixedGroup;
  readonly #run: SimRun;
  readonly #kinds: readonly Kind[];
  readonly #rate: number;
  /** Faults that wait for the next transition of any member. */
  #armed: ((host: ManagerHost) => void)[] = [];
  #unfinished = 0;

  constructor(group: MixedGroup, run: SimRun) {
    this.#group = group;
    this.#run = run;
    const prng = group.sim.fork("weather");
    run.kinds = this.#kinds = prng.shuffle([...KINDS]).slice(0, 1 + prng.below(KINDS.length));
    this.#rate = prng.pick([0.05, 0.1, 0.2]);
    for (const kind of KINDS) run.count(`faults: ${kind}`, 0);
    group.sim.logBook.onLine((line) => this.#onLine(line));
  }

  start(): void {
    this.#group.onStep = () => this.#onStep();
  }

  /** Waits until all faults have ended and all members are current. */
  async stop(): Promise<void> {
    this.#group.onStep = undefined;
    this.#armed = [];
    await this.#group.until("the faults have ended", () => this.#unfinished === 0);
    await this.#group.converge();
  }

  #onStep(): void {
    const group = this.#group;
    group.write();
    const step = this.#run.nextStep();
    if (step === undefined) return;
    const prng = group.sim.fork(`step ${step}`);
    const kind = prng.pick(this.#kinds);
    if (!chance(prng, this.#rate) || !this.#run.allows(step, kind)) return;
    const inject = (host: ManagerHost): void => {
      this.#after(prng.unit() * prng.pick([0, 5, 50]), () => {
        const victim = chance(prng, 0.3) ? (group.leader ?? host) : host;
        this.#run.happened(step, group.sim.nowMs, `${kind} ${victim.name}`);
        this.#run.count(`faults: ${kind}`);
        this.#inject(kind, victim, prng);
      });
    };
    if (chance(prng, 0.6)) this.#armed.push(inject);
    else inject(prng.pick(group.installed));
  }

  #onLine({ source, message }: LogLine): void {
    if (this.#armed.length === 0 || !TRANSITIONS.has(message)) return;
    const host = this.#group.hosts.find(({ name }) => source.startsWith(`${name}#`));
    if (host) this.#armed.shift()?.(host);
  }

  #inject(kind: Kind, host: ManagerHost, prng: Prng): void {
    const { network, hosts } = this.#group;
    const { process, disk, name } = host;
    if (!process?.isAlive || process.isPaused) return;
    // The longest outages outlast Docker's election timeout.
    const durationMs = prng.unit() * prng.pick([200, 2000, 25_000]);
    const others = hosts.filter((other) => other !== host).map((other) => other.name);
    const reconnect = (): void => others.forEach((other) => network.links.reconnect(name, other));
    const crash = (): (() => void) => {
      host.kill();
      if (kind === "power") disk?.losePower();
      return () => host.start();
    };
    const faults: Readonly<Record<Kind, () => (() => void) | undefined>> = {
      kill: crash,
      power: crash,
      pause: () => {
        process.pause();
        return () => process.isPaused && process.resume();
      },
      isolate: () => {
        network.links.partition([name], others);
        return reconnect;
      },
      oneWay: () => {
        network.links.block(name, prng.pick(others));
        return reconnect;
      },
      reset: () => {
        network.reset(name);
        return undefined;
      },
      diskHang: () => {
        disk?.hang(durationMs);
        return () => undefined;
      },
    };
    const repair = faults[kind]();
    if (repair) this.#after(durationMs, repair);
  }

  #after(delayMs: number, action: () => void): void {
    this.#unfinished++;
    this.#group.sim.schedule(delayMs, () => {
      this.#unfinished--;
      action();
    });
  }
}
