import { deepEqual } from "../../base/object/deep-equal.ts";
import type { Service, Task } from "../../model/generated/types.ts";

/** Fields that are usually equal across a service's tasks. */
type InternedFields = Pick<
  Task,
  "serviceId" | "specVersion" | "spec" | "serviceAnnotations" | "endpoint" | "logDriver"
>;

/** The cache is cleared at this size. That only reduces sharing and does not affect correctness. */
const MAX_SERVICES = 10_000;
/** Each update adds a version, and few tasks have an older one. */
const MAX_VERSIONS = 8;

/**
 * Interns task specs, so that all tasks of a service share one spec object. Each decoded task has
 * its own copy, and these copies would dominate a manager's memory.
 */
export class SpecInterner {
  /** By service id, then spec version. */
  readonly #cache = new Map<string, Map<number, InternedFields>>();

  /** Seeds the cache with the spec that the service's new tasks will have. */
  addService({ id, spec, specVersion }: Service): void {
    const cached = this.#cache.get(id)?.get(specVersion?.index ?? 0);
    if (deepEqual(cached?.spec, spec.task)) return;
    this.#remember({
      serviceId: id,
      specVersion,
      spec: spec.task,
      serviceAnnotations: spec.annotations,
      endpoint: cached?.endpoint,
      logDriver: cached?.logDriver,
    });
  }

  /** Returns a copy of the task that uses the cached objects for equal fields. */
  intern(task: Task): Task {
    if (task.serviceId === "") return task;
    const cached = this.#cache.get(task.serviceId)?.get(task.specVersion?.index ?? 0);
    const fields: InternedFields = {
      serviceId: cached?.serviceId ?? task.serviceId,
      specVersion: reuseIfEqual(cached?.specVersion, task.specVersion),
      spec: reuseIfEqual(cached?.spec, task.spec),
      serviceAnnotations: reuseIfEqual(cached?.serviceAnnotations, task.serviceAnnotations),
      endpoint: reuseIfEqual(cached?.endpoint, task.endpoint),
      logDriver: reuseIfEqual(cached?.logDriver, task.logDriver),
    };
    this.#remember(fields);
    return { ...task, ...fields };
  }

  forget(serviceId: string): void {
    this.#cache.delete(serviceId);
  }

  #remember(fields: InternedFields): void {
    let versions = this.#cache.get(fields.serviceId);
    if (!versions) {
      if (this.#cache.size >= MAX_SERVICES) this.#cache.clear();
      versions = new Map();
      this.#cache.set(fields.serviceId, versions);
    }
    versions.set(fields.specVersion?.index ?? 0, fields);
    if (versions.size > MAX_VERSIONS) versions.delete(Math.min(...versions.keys()));
  }
}

function reuseIfEqual<T>(cached: T | undefined, value: T): T {
  return cached !== undefined && deepEqual(cached, value) ? cached : value;
}
