import type { Node, Task, VolumeHome } from "../../../model/generated/types.ts";
import { claimedHomes } from "../../../manager/volumes/core/homes.ts";
import { keptRooms, type VolumeRoom } from "../../../manager/volumes/core/kept-room.ts";
import { volumeRuleOf, type VolumeRule } from "../../../manager/volumes/core/volume-rule.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { ReadTx, Store } from "../../../manager/store/store.ts";

/** The volumes' homes after a planned change. It copies the transaction's objects, and outlives it. */
export class PlannedVolumes {
  readonly rooms: readonly VolumeRoom[];
  readonly #store: Store;
  readonly #homes: Map<string, VolumeHome>;
  readonly #view: Omit<VolumeView, "tasks">;

  constructor(store: Store, tx: ReadTx, view: VolumeView) {
    const { homes, inventoryOf } = view;
    this.rooms = keptRooms(view);
    const nodes = tx.nodes.all();
    const inventories = new Map(nodes.map(({ id }) => [id, inventoryOf(id)]));
    const byHostname = (hostname: string): readonly Node[] =>
      nodes.filter(({ description }) => description?.hostname === hostname);
    this.#store = store;
    this.#homes = new Map(homes.all().map((home) => [home.name, home]));
    this.#view = {
      nodes: { ...tableOf(nodes), byHostname },
      services: tableOf(tx.services.all()),
      clusters: tableOf(tx.clusters.all()),
      homes: { get: (name) => this.#homes.get(name), all: () => [...this.#homes.values()] },
      inventoryOf: (nodeId) => inventories.get(nodeId),
    };
  }

  ruleOf(task: Task): VolumeRule | undefined {
    return this.#read((view) => volumeRuleOf(view, task));
  }

  /** Records the homes that the task's placement creates, so that later tasks follow them. */
  claim(task: Task, nodeId: string): void {
    const [rule, node] = [this.ruleOf(task), this.#view.nodes.get(nodeId)];
    if (!rule || !node) return;
    this.#read((view) => {
      for (const home of claimedHomes(view, rule, node)) this.#homes.set(home.name, home);
    });
  }

  #read<T>(read: (view: VolumeView) => T): T {
    return this.#store.view(({ tasks }) => read({ tasks, ...this.#view }));
  }
}

function tableOf<T extends { readonly id: string }>(
  objects: readonly T[],
): { get(id: string): T | undefined; all(): readonly T[] } {
  const byId = new Map(objects.map((object) => [object.id, object]));
  return { get: (id) => byId.get(id), all: () => objects };
}
