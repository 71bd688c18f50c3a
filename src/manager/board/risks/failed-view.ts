import {
  NodeStatus_State,
  makeNodeStatus,
  type Node,
  type Task,
  type VolumeHome,
  type VolumeInventory,
} from "../../../model/generated/types.ts";
import { mountsNamedVolume, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { failsOverAutomatically } from "../../recovery/data-steps.ts";
import { claimedHomes } from "../../volumes/core/homes.ts";
import { completeStandby } from "../../volumes/core/standby.ts";
import { volumeRuleOf } from "../../volumes/core/volume-rule.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";

/** The nodes and volumes after one node has failed, and its automatic failovers have finished. */
export class FailedView {
  readonly node: Node;
  readonly view: VolumeView;
  readonly #present: VolumeView;
  readonly #claimed = new Map<string, VolumeHome>();

  constructor(present: VolumeView, node: Node) {
    const status = makeNodeStatus({ state: NodeStatus_State.DOWN, addr: node.status.addr });
    const swap = (each: Node): Node => (each.id === node.id ? this.node : each);
    this.node = { ...node, status };
    this.#present = present;
    const nodes = present.nodes.all().map(swap);
    this.view = {
      ...present,
      nodes: {
        all: () => nodes,
        get: (id) => (id === node.id ? this.node : present.nodes.get(id)),
        byHostname: (name) => present.nodes.byHostname(name).map(swap),
      },
      inventoryOf: (nodeId) => this.#inventoryOf(nodeId),
      homes: {
        get: (name) => this.#claimed.get(name) ?? this.#afterFailover(present.homes.get(name)),
        all: () => present.homes.all().flatMap(({ name }) => this.view.homes.get(name) ?? []),
      },
    };
  }

  /** Records the homes that the placement creates. Returns false if the task's volumes forbid it. */
  claim(task: Task, nodeId: string): boolean {
    const rule = mountsNamedVolume(task.spec) ? volumeRuleOf(this.view, task) : undefined;
    const node = this.view.nodes.get(nodeId);
    if (!rule || !node) return true;
    if (!rule.admits(nodeId)) return false;
    for (const home of claimedHomes(this.view, rule, node)) this.#claimed.set(home.name, home);
    return true;
  }

  /** Returns those of the task's volumes that a failover takes off the node. */
  failedOver(task: Task): readonly string[] {
    return namedVolumesOf(task)
      .map(({ name }) => name)
      .filter((name) => this.#failsOver(this.#present.homes.get(name)));
  }

  #failsOver(home: VolumeHome | undefined): boolean {
    return home?.nodeId === this.node.id && failsOverAutomatically(this.#present, home.name);
  }

  #afterFailover(home: VolumeHome | undefined): VolumeHome | undefined {
    if (!home || !this.#failsOver(home)) return home;
    const nodeId = completeStandby(this.#present, home.name)?.nodeId ?? "";
    const supersededNodeIds = home.supersededNodeIds.filter((id) => id !== nodeId);
    return { ...home, nodeId, supersededNodeIds, isCreated: false, identities: {}, standbyId: "" };
  }

  /** A former home can be the standby. The failover then sets its superseded copy aside. */
  #inventoryOf(nodeId: string): VolumeInventory | undefined {
    const inventory = this.#present.inventoryOf(nodeId);
    if (!inventory?.supersededNames.length) return inventory;
    const supersededNames = inventory.supersededNames.filter((name) => {
      const home = this.#present.homes.get(name);
      return !this.#failsOver(home) || this.#afterFailover(home)?.nodeId !== nodeId;
    });
    return { ...inventory, supersededNames };
  }
}
