import type { TaskSpec } from "../../../src/model/generated/types.ts";
import type { SimCluster } from "../../simulator/cluster.ts";

interface Version {
  readonly service: string;
  readonly text: string;
  readonly wallMs: number;
}

export function versionOf({ container }: TaskSpec): string {
  return container?.env.join() ?? "";
}

/** Remembers which code each service had when. */
export class Versions {
  readonly #all: Version[] = [];

  constructor(cluster: SimCluster) {
    const seen = new Set<string>();
    cluster.witness(({ changes }) => {
      for (const { kind, object } of changes) {
        // Each manager applies a change, and a restarted one applies it again.
        const key = `${object.id} ${object.meta.version?.index}`;
        if (kind !== "service" || seen.has(key)) continue;
        seen.add(key);
        const { annotations, task } = object.spec;
        this.#all.push({
          service: annotations.name,
          text: versionOf(task),
          wallMs: cluster.sim.wallMs,
        });
      }
    });
  }

  at(service: string, wallMs: number): string | undefined {
    return this.#all.findLast((each) => each.service === service && each.wallMs <= wallMs)?.text;
  }
}
