import { must } from "../../../src/base/assert.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import type { Failover, Rewind } from "../../../src/model/generated/types.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { CommandRecord } from "./laptop.ts";
import type { Ledger } from "./ledger.ts";

/** A rewind of one volume. */
export interface Undo {
  readonly volume: string;
  readonly command: CommandRecord;
  /** The time of the point. */
  readonly sinceMs: number;
  /** The volume's data in the point. */
  readonly data: string;
  /** Absent until the rewind has succeeded. */
  doneMs?: number;
}

/** Remembers every failover and rewind, because the store keeps only the latest. */
export class Losses {
  readonly #failovers = new Map<string, Failover & { readonly volume: string }>();
  readonly #undos = new Map<string, Undo>();
  readonly #cluster: SimCluster;
  readonly #commands: readonly CommandRecord[];

  constructor(cluster: SimCluster, commands: readonly CommandRecord[]) {
    this.#cluster = cluster;
    this.#commands = commands;
    cluster.witness(({ changes }) => {
      const resources = changes.flatMap(({ kind, object }) => (kind === "resource" ? object : []));
      for (const { name: volume, failover, rewind } of VOLUME_HOMES.valuesIn(resources)) {
        if (failover) this.#failovers.set(`${volume} ${failover.atMs}`, { ...failover, volume });
        if (rewind) this.#seeRewind(volume, rewind);
      }
    });
  }

  failoversOf({ sources }: Ledger): readonly Failover[] {
    return [...this.#failovers.values()].filter(({ volume }) => sources.has(volume));
  }

  /** Returns the rewinds that have succeeded, oldest first. */
  undosOf({ sources }: Ledger): readonly Required<Undo>[] {
    return [...this.#undos.values()].filter(
      (undo): undo is Required<Undo> => sources.has(undo.volume) && undo.doneMs !== undefined,
    );
  }

  #seeRewind(volume: string, { id, pointId, keptAs }: Rewind): void {
    const key = `${volume} ${id}`;
    const undo = this.#undos.get(key) ?? this.#newUndo(volume, pointId);
    if (keptAs !== "") undo.doneMs ??= Math.floor(this.#cluster.sim.wallMs);
    this.#undos.set(key, undo);
  }

  #newUndo(volume: string, pointId: string): Undo {
    const found = this.#cluster.machines
      .flatMap(({ engine }) => [...engine.pools.byId.values()])
      .flatMap(({ points }) => points?.get(pointId) ?? [])
      .find(({ files }) => volume in files);
    const { point, files } = must(found, `${volume} is rewound to a point that no host has`);
    const command = must(
      this.#commands.findLast((each) => ordersUndo(each, volume)),
      `${volume} is rewound without an order`,
    );
    return { volume, command, sinceMs: point.takenMs, data: files[volume]! };
  }
}

function ordersUndo({ line, checkout }: CommandRecord, volume: string): boolean {
  if (line.startsWith("rollback --data")) return volume.startsWith(checkout.project);
  return line.startsWith(`volume restore ${volume} `);
}
