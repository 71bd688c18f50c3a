import { deepEqual } from "../../base/object/deep-equal.ts";
import type { Service, Task, Version } from "../../model/generated/types.ts";

/** The parts of a task that are alike in all tasks of a service. */
type InternedFields = Pick<Task, "spec" | "serviceAnnotations" | "endpoint" | "logDriver">;

/** How many specs are remembered; forgetting costs memory, never truth. */
const MAX_SPECS = 10_000;

/**
 * Lets the tasks of a service share the one spec that they were made from. Every task on the wire
 * carries a copy of its own, and those copies would be most of what a manager keeps in memory.
 */
export class SpecInterner {
  readonly #cache = new Map<string, InternedFields>();

  /** A service is known: what its next tasks will carry. */
  addService({ id, spec, specVersion }: Service): void {
    const key = keyOf(id, specVersion);
    const cached = this.#cache.get(key);
    if (spec === undefined || deepEqual(cached?.spec, spec.task)) return;
    this.#remember(key, { ...cached, spec: spec.task, serviceAnnotations: spec.annotations });
  }

  /** The task with equal parts replaced by those that others of its service hold. */
  intern(task: Task): Task {
    if (task.serviceId === "") return task;
    const key = keyOf(task.serviceId, task.specVersion);
    const cached = this.#cache.get(key);
    const fields: InternedFields = {
      spec: reuseIfEqual(cached?.spec, task.spec),
      serviceAnnotations: reuseIfEqual(cached?.serviceAnnotations, task.serviceAnnotations),
      endpoint: reuseIfEqual(cached?.endpoint, task.endpoint),
      logDriver: reuseIfEqual(cached?.logDriver, task.logDriver),
    };
    this.#remember(key, fields);
    return { ...task, ...fields };
  }

  #remember(key: string, fields: InternedFields): void {
    if (!this.#cache.has(key) && this.#cache.size >= MAX_SPECS) this.#cache.clear();
    this.#cache.set(key, fields);
  }
}

function keyOf(serviceId: string, specVersion: Version | undefined): string {
  return `${serviceId}/${specVersion?.index ?? 0}`;
}

function reuseIfEqual<T>(cached: T, value: T): T {
  return deepEqual(cached, value) ? cached : value;
}
