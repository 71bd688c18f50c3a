import { PROJECTS } from "../../../src/manager/replicated-store/records/project-records.ts";
import type { Point } from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { CommandRecord } from "./laptop.ts";

/** Remembers every point that a disk has had, and every end of a standby. */
export class Protections {
  /** Each with the command that has the lock. The leader may be finishing its work. */
  readonly endings: { readonly service: string; readonly output: string }[] = [];
  readonly #points = new Map<string, Map<string, Point>>();
  readonly #cluster: SimCluster;

  constructor(cluster: SimCluster, commands: readonly CommandRecord[]) {
    this.#cluster = cluster;
    const lockIds = new Set<string>();
    const holders = new Map<string, CommandRecord | undefined>();
    cluster.witness(({ changes }) => {
      for (const change of changes) {
        for (const { name, lock } of PROJECTS.valuesIn(
          change.kind === "resource" ? [change.object] : [],
        )) {
          if (!lockIds.has(lock?.id ?? "")) holders.set(name, commands.at(-1));
          lockIds.add(lock?.id ?? "");
        }
        if (change.kind !== "service" || change.action !== "update") continue;
        const { name, labels } = change.object.spec.annotations;
        if (
          LABELS.standby.isSet(change.previous.spec.annotations.labels) &&
          !LABELS.standby.isSet(labels)
        )
          this.endings.push({
            service: name,
            output: holders.get(labels[STACK_LABEL] ?? "")?.output ?? "",
          });
      }
    });
  }

  /** Reads all disks. Returns the volume's points so far, and those of them that no disk has. */
  pointsOf(volume: string): Record<"all" | "gone", readonly Point[]> {
    const known = this.#points.get(volume) ?? new Map<string, Point>();
    this.#points.set(volume, known);
    const present = this.#cluster.machines
      .flatMap(({ engine }) => [...engine.pools.byId.values()])
      .flatMap(({ points }) => [...(points?.values() ?? [])])
      .flatMap(({ point, files }) => (volume in files ? point : []));
    for (const point of present) known.set(point.id, point);
    const all = [...known.values()];
    return { all, gone: all.filter(({ id }) => !present.some((each) => each.id === id)) };
  }
}
