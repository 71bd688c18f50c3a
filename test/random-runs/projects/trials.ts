import { PROJECTS } from "../../../src/manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import type { TaskSpec, Trial } from "../../../src/model/generated/types.ts";
import { isOpenTrial } from "../../../src/model/projects/trials.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { SITE_SERVICES } from "./checkout.ts";
import type { CommandRecord } from "./laptop.ts";
import { defectOf, statusOf } from "./site.ts";
import { versionOf } from "./versions.ts";

/** By service name. */
type Specs = ReadonlyMap<string, TaskSpec>;

export interface TrialRecord {
  readonly project: string;
  /** The command that has opened it. */
  readonly command: CommandRecord | undefined;
  readonly before: Specs;
  /** The code that the release has changed or added, also if it was rolled back since. */
  readonly tried: Map<string, TaskSpec>;
  present: Specs;
  trial: Trial;
  /** The phases that it has had. */
  readonly phases: Set<string>;
  /** True if it has failed after the end of its command. */
  hasFailedLate: boolean;
  /** The last time at which it had a reason to stay open. */
  excusedMs: number;
}

export function isSameCode(left: TaskSpec | undefined, right: TaskSpec | undefined): boolean {
  const codeOf = (spec: TaskSpec | undefined): string | undefined =>
    spec && `${versionOf(spec)} ${spec.container?.command.join()}`;
  return codeOf(left) === codeOf(right);
}

/** Remembers every trial, and follows the services' code independently of the trial's own lists. */
export class Trials {
  readonly all: TrialRecord[] = [];
  /** By project. A `down` removes the entry. */
  readonly #stored = new Map<string, TrialRecord>();
  readonly #cluster: SimCluster;
  readonly #commands: readonly CommandRecord[];

  constructor(cluster: SimCluster, commands: readonly CommandRecord[]) {
    this.#cluster = cluster;
    this.#commands = commands;
    let seenIndex = 0;
    cluster.witness(({ changes }, tx) => {
      const indexes = changes
        .filter(({ kind }) => kind === "service" || kind === "resource")
        .map(({ object }) => object.meta.version?.index ?? 0);
      // Each manager applies a change, and a restarted one applies it again.
      if (Math.max(...indexes) <= seenIndex) return;
      seenIndex = Math.max(...indexes);
      for (const project of PROJECTS.keys(tx)) this.#see(tx, project);
    });
  }

  openOf(project: string): TrialRecord | undefined {
    const record = this.#stored.get(project);
    return isOpenTrial(record?.trial) ? record : undefined;
  }

  /** Returns the project's failed trial, unless a later command may have changed its services. */
  failedOf(project: string): TrialRecord | undefined {
    const record = this.#stored.get(project);
    const last = this.#commands.findLast(
      ({ line, checkout }) => checkout.project === project && /^(up|rollback|down)/.test(line),
    );
    return record?.trial.phase === "failed" && record.command === last ? record : undefined;
  }

  /** Call it every second. Only a command, or trouble that the release has not caused, excuses a trial. */
  noteExcuses(): void {
    const cluster = this.#cluster;
    const isBusy = !cluster.leader || this.#commands.at(-1)?.status === "running";
    for (const record of this.#stored.values()) {
      if (!isOpenTrial(record.trial)) continue;
      const isTroubled = ([name, spec]: readonly [string, TaskSpec]): boolean =>
        !record.tried.has(name) && (!!defectOf(spec) || statusOf(cluster, name) === 502);
      if (isBusy || [...record.present].some(isTroubled)) record.excusedMs = cluster.sim.nowMs;
    }
  }

  #see(tx: ReadTx, project: string): void {
    const { trial } = PROJECTS.get(tx, project) ?? {};
    if (!trial) return void this.#stored.delete(project);
    const present = new Map(
      SITE_SERVICES.flatMap((key) => tx.services.byName(`${project}_${key}`) ?? []).map(
        ({ spec }) => [spec.annotations.name, spec.task],
      ),
    );
    const known = this.#stored.get(project);
    const record =
      known?.trial.release === trial.release ? known : this.#open(project, trial, present);
    for (const [name, spec] of isOpenTrial(trial) ? present : [])
      if (!record.tried.has(name) && !isSameCode(spec, record.before.get(name)))
        record.tried.set(name, spec);
    if (trial.phase === "failed" && !record.phases.has("failed"))
      record.hasFailedLate = record.command?.status !== "running";
    record.phases.add(trial.phase);
    Object.assign(record, { trial, present });
  }

  #open(project: string, trial: Trial, present: Specs): TrialRecord {
    const record: TrialRecord = {
      project,
      command: this.#commands.at(-1),
      before: present,
      tried: new Map(),
      present,
      trial,
      phases: new Set(),
      hasFailedLate: false,
      excusedMs: this.#cluster.sim.nowMs,
    };
    this.all.push(record);
    this.#stored.set(project, record);
    return record;
  }
}
