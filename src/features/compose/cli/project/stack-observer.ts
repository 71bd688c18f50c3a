import { OperationalError } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { Node } from "../../../../cli/engine-api/node.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { ENDED_STATES, type Task } from "../../../../cli/engine-api/task.ts";
import { assess } from "../../../../cli/progress/assess.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { withPulls } from "../../../../cli/progress/wait.ts";
import { listStackObjects } from "../stack/stack-labels.ts";

interface Poll {
  readonly byName: ReadonlyMap<string, Observation>;
  readonly nodes: readonly Node[];
}

/** Observes any number of a stack's services with three requests per poll. */
export class StackObserver {
  readonly stack: string;
  /** As of the last complete poll. */
  nodes: readonly Node[] = [];
  readonly #client: EngineClient;
  #latest: Promise<Poll> | undefined;
  /** True until the latest poll sends its first request. */
  #isQueued = false;
  /** Services that have seen the latest poll, or have changed since it began. */
  readonly #outdated = new Set<string>();

  constructor(client: EngineClient, stack: string) {
    this.#client = client;
    this.stack = stack;
  }

  /** Polls, and returns the services by name. */
  async all(): Promise<ReadonlyMap<string, Observation>> {
    return (await this.#poll()).byName;
  }

  /** Returns what the last poll has seen. */
  async latest(): Promise<{ services: readonly Observation[]; nodes: readonly Node[] }> {
    const { byName, nodes } = await (this.#latest ?? this.#poll());
    return { services: [...byName.values()], nodes };
  }

  /** Returns a newer observation than the last one of this service. */
  async next(name: string, mustBeNew = false): Promise<Observation> {
    if (mustBeNew) this.changed(name);
    const latest = this.#outdated.has(name) || !this.#latest ? this.#poll() : this.#latest;
    this.#outdated.add(name);
    const { byName, nodes } = await latest;
    const found = byName.get(name);
    if (!found) throw new OperationalError("notFound", `service ${name} not found`);
    return withPulls(this.#client, found, nodes);
  }

  /** Reads the stack's tasks. Unlike a poll, it includes those of earlier specs. */
  allTasks(): Promise<readonly Task[]> {
    return listStackObjects<Task>(this.#client, "tasks", this.stack);
  }

  /** Call it after a write. */
  changed(name: string): void {
    this.#outdated.add(name);
  }

  #poll(): Promise<Poll> {
    if (this.#latest && this.#isQueued) return this.#latest;
    this.#isQueued = true;
    this.#outdated.clear();
    this.#latest = Promise.allSettled([this.#latest]).then(() => this.#read());
    return this.#latest;
  }

  async #read(): Promise<Poll> {
    this.#isQueued = false;
    const [services, nodes] = await Promise.all([
      listStackObjects<Service>(this.#client, "services", this.stack),
      this.#client.get<Node[]>("/nodes"),
    ]);
    // Read last, so that an update never seems complete before its tasks run.
    const filters = [["_up-to-date", "true"]] as const;
    const all = await listStackObjects<Task>(this.#client, "tasks", this.stack, { filters });
    const byName = new Map<string, Observation>();
    for (const service of services) {
      const tasks = all.filter((task) => task.ServiceID === service.ID && !isDiscarded(task));
      const assessment = assess(service, tasks, nodes);
      byName.set(service.Spec.Name ?? "", { service, tasks, assessment });
    }
    this.nodes = nodes;
    return { byName, nodes };
  }
}

/** The tasks from before a `stop` outlast the next start by a moment, and are not its result. */
function isDiscarded({ DesiredState: desired, Status: status }: Task): boolean {
  return desired === "remove" && ENDED_STATES.includes(status.State);
}
