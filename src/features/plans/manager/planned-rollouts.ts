import { counted } from "../../../model/board/text.ts";
import { UpdateConfig_FailureAction, type Service } from "../../../model/generated/types.ts";
import { isJob } from "../../../manager/orchestrator/mode.ts";
import { currentUpdateConfig } from "../../../manager/orchestrator/moves/replacement.ts";
import { awaitsPromotion } from "../../../manager/orchestrator/update/update-order.ts";
import type { PlannedPlacements, SlotChange, Wave } from "../core/planned-placements.ts";
import { LABELS } from "../../../model/labels/table.ts";

/** The work that one request for a service causes. */
export interface Rollout {
  readonly service: Service;
  /** The names of earlier services that the client waits for before it sends the request. */
  readonly dependencies: readonly string[];
  /** Added and removed slots. */
  readonly scaling: Wave;
  readonly batches: readonly Wave[];
}

/** Places waves in the order in which the scheduler would get them. */
export class PlannedRollouts {
  readonly placed: SlotChange[] = [];
  readonly notes: string[] = [];
  readonly #placements: PlannedPlacements;
  readonly #pause: () => Promise<void>;
  /** By service name. */
  readonly #unfinished = new Map<string, Rollout>();
  readonly #stalledNames = new Set<string>();

  constructor(placements: PlannedPlacements, pause: () => Promise<void>) {
    this.#placements = placements;
    this.#pause = pause;
  }

  async place(wave: Wave): Promise<void> {
    this.#placements.place(wave);
    this.placed.push(...wave);
    await this.#pause();
  }

  /** Requests arrive faster than updates proceed, unless the client waits for a dependency. */
  async run(rollouts: readonly Rollout[]): Promise<void> {
    for (const each of rollouts) if (each.dependencies.length === 0) await this.#start(each);
    for (const each of rollouts) if (each.dependencies.length > 0) await this.#start(each);
    for (const name of this.#unfinished.keys()) await this.#finish(name);
  }

  async #start(rollout: Rollout): Promise<void> {
    const { service, dependencies, scaling } = rollout;
    const { name } = service.spec.annotations;
    for (const dependency of dependencies) await this.#finish(dependency);
    const stalled = dependencies.find((each) => this.#stalledNames.has(each));
    if (stalled === undefined) {
      this.#unfinished.set(name, rollout);
      await this.place(scaling);
    } else {
      this.#stalledNames.add(name);
      this.notes.push(`${name} would not be deployed, because it waits for ${stalled}.`);
    }
  }

  async #finish(name: string): Promise<void> {
    const rollout = this.#unfinished.get(name);
    if (!rollout) return;
    this.#unfinished.delete(name);
    const { service, scaling, batches } = rollout;
    if (isJob(service)) this.#finishJob(rollout);
    else await this.#finishUpdate(rollout);
    if (this.#waitingCount([...scaling, ...batches.flat()]) > 0) this.#stalledNames.add(name);
  }

  #finishJob({ service: { spec }, scaling }: Rollout): void {
    const tasks = scaling.flatMap(({ created }) => created ?? []);
    this.#placements.complete(tasks);
    const rest = Number(spec.replicatedJob?.totalCompletions ?? 0) - tasks.length;
    if (tasks.length > 0 && rest > 0)
      this.notes.push(
        `${spec.annotations.name} would start ${counted(rest, "more task")} as these complete.`,
      );
  }

  /** An update waits for its new tasks, so it ends once a batch's worth of them finds no node. */
  async #finishUpdate({ service, batches }: Rollout): Promise<void> {
    const { name } = service.spec.annotations;
    const { CONTINUE } = UpdateConfig_FailureAction;
    const mayStall = currentUpdateConfig(service)?.failureAction !== CONTINUE;
    let waitingCount = 0;
    for (const [at, batch] of batches.entries()) {
      if (mayStall && waitingCount >= (batches[0]?.length ?? 0)) {
        const rest = counted(batches.slice(at).flat().length, "other task");
        this.notes.push(`The update of ${name} would wait for a node, and not reach ${rest}.`);
        return;
      }
      await this.place(batch);
      waitingCount += this.#waitingCount(batch);
    }
    if (awaitsPromotion(service) && batches.length > 0) {
      this.notes.push(`The update of ${name} would pause at its canary.`);
      if (!LABELS.promoteAfter.isSet(service.spec.annotations.labels)) this.#stalledNames.add(name);
    }
  }

  #waitingCount(wave: Wave): number {
    return wave.filter(({ created }) => created && !this.#placements.outcomeOf(created)?.nodeId)
      .length;
  }
}
