import { listNames } from "../../../base/text.ts";
import type { ServiceLoss } from "../../../model/board/risks.ts";
import { compareNames } from "../../../model/board/text.ts";
import type { Service } from "../../../model/generated/types.ts";
import { serviceName } from "../rows.ts";

/** The running services that need each service, directly or through others. */
export class Dependents {
  readonly #namesById = new Map<string, string[]>();

  add(service: Service, dependencies: readonly Service[]): void {
    for (const { id } of dependencies) {
      const names = this.#namesById.get(id) ?? [];
      names.push(serviceName(service));
      this.#namesById.set(id, names);
    }
  }

  /** Adds them to the loss, unless one of its tasks keeps running. */
  extend(loss: ServiceLoss): ServiceLoss {
    const dependents = this.#namesById.get(loss.id)?.toSorted(compareNames);
    if (!dependents || (loss.running > 0 && loss.awayMs === undefined)) return loss;
    const verb = dependents.length === 1 ? "depends" : "depend";
    const text = `${loss.text}. ${listNames(dependents)} ${verb} on it, and may fail while it is away`;
    return { ...loss, dependents, text };
  }
}
