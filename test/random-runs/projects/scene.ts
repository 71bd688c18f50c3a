import { standbyRecordOf, standbyStatusOf } from "../../../src/manager/volumes/core/standby.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import type { StandbyStatus, Task } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { WRITERS, type Checkout } from "./checkout.ts";
import type { Laptop } from "./laptop.ts";
import { Ledger } from "./ledger.ts";
import { Losses } from "./losses.ts";
import { Protections } from "./protections.ts";
import { siteFate } from "./site.ts";
import { Trials } from "./trials.ts";
import { Versions } from "./versions.ts";

const ORDER_MS = 1000;

export interface Project {
  /** The main branch: it has the line, and works. */
  main: Checkout;
  /** In the order of `WRITERS`. */
  readonly ledgers: readonly Ledger[];
  /** The last wall time at which its volumes had no common standby. Infinite while that lasts. */
  apartMs: number;
}

/** The projects of one run, their clients, and the records that invariants read. */
export class Scene {
  readonly cluster: SimCluster;
  readonly laptop: Laptop;
  readonly losses: Losses;
  readonly protections: Protections;
  readonly versions: Versions;
  readonly trials: Trials;
  readonly projects: Project[] = [];
  /** Called after the ledgers have read the data: every second, and when a container starts to answer. */
  onRead: () => void = () => undefined;
  orderCount = 0;

  constructor(cluster: SimCluster, laptop: Laptop) {
    this.cluster = cluster;
    this.laptop = laptop;
    this.losses = new Losses(cluster, laptop.commands);
    this.versions = new Versions(cluster);
    this.trials = new Trials(cluster, laptop.commands);
    this.protections = new Protections(cluster, laptop.commands);
    for (const { engine } of cluster.machines) {
      const { onStart } = engine;
      // A migration fails without its database.
      engine.fateOf = (task) =>
        this.#migratedBy(task)?.writers.length === 0
          ? { ...siteFate(cluster, task), exitCode: 1 }
          : siteFate(cluster, task);
      engine.onStart = (task) => {
        onStart(task);
        this.#migrate(task);
        cluster.sim.schedule(0, () => this.#order());
      };
      engine.watchdog.gates.reopenListeners.push(() => this.#order());
    }
    this.#orderRegularly();
  }

  get ledgers(): readonly Ledger[] {
    return this.projects.flatMap(({ ledgers }) => ledgers);
  }

  /** Returns the project with this name, and adds it on first use. */
  project(name: string): Project {
    const known = this.projects.find(({ main }) => main.project === name);
    if (known) return known;
    const ledgers = WRITERS.map((service) => new Ledger(this.cluster, `${name}_${service}`));
    const project = {
      main: { project: name, version: 1, hasLine: true, directory: undefined, cache: undefined },
      ledgers,
      apartMs: Infinity,
    };
    this.projects.push(project);
    return project;
  }

  standbyOf({ writers: [writer] }: Ledger): StandbyStatus | undefined {
    const { cluster } = this;
    return (
      writer &&
      cluster.leader &&
      cluster.view((tx) => standbyStatusOf(volumeView(tx), writer.source))
    );
  }

  /** The job writes through the database, also if it then fails. */
  #migrate(task: Task): void {
    this.#migratedBy(task)?.write(`migration ${task.spec.container?.env.join()}`);
  }

  #migratedBy({ serviceAnnotations: { name } }: Task): Ledger | undefined {
    return this.projects.find(({ main }) => name.startsWith(`${main.project}_migrate`))?.ledgers[0];
  }

  /** An order writes a row and an upload at the same instant. */
  #order(): void {
    const answering = this.ledgers.filter((ledger) => ledger.read());
    this.onRead();
    for (const project of this.projects) {
      const { ledgers } = project;
      const isOpen = ledgers.every((ledger) => answering.includes(ledger));
      if (this.cluster.leader) this.#trackStandby(project);
      const text = isOpen ? `order ${++this.orderCount}` : "a background write";
      for (const ledger of ledgers) ledger.write(text);
    }
  }

  /** Judges the standby only while all services answer, so that a faulty failover cannot excuse itself. */
  #trackStandby(project: Project): void {
    const { ledgers, apartMs } = project;
    const names = ledgers.flatMap(({ writers }) => writers.map(({ source }) => source));
    this.cluster.view((tx) => {
      const services = ledgers.flatMap(({ service }) => tx.services.byName(service) ?? []);
      const hasLine = services.every(({ spec }) => LABELS.standby.isSet(spec.annotations.labels));
      if (hasLine && names.length < ledgers.length) return;
      const copied = standbyRecordOf(volumeView(tx), names[0] ?? "")?.names ?? [];
      const isShared = hasLine && names.every((name) => copied.includes(name));
      project.apartMs = isShared ? Math.min(apartMs, this.cluster.sim.wallMs) : Infinity;
    });
  }

  #orderRegularly(): void {
    this.trials.noteExcuses();
    this.#order();
    this.cluster.sim.schedule(ORDER_MS, () => this.#orderRegularly());
  }
}
