import { assert } from "../../../src/base/assert.ts";
import type { ReadTx } from "../../../src/manager/store/store.ts";
import {
  TaskState,
  type NetworkAttachment,
  type SurveyedBridge,
  type Task,
} from "../../../src/model/generated/types.ts";
import { bareAddress } from "../../../src/worker/overlay/addresses.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import type { SimRun } from "../run.ts";
import { excuse } from "./excuses.ts";

/**
 * Checks after each commit that no address has two owners, in the store or on the hosts. A host's
 * bridge has its node's address as the gateway, and cannot change while a container uses it.
 */
export class AddressChecker {
  readonly #cluster: SimCluster;
  readonly #run: SimRun;
  readonly #bridges = new Map<SimMachine, readonly NetworkAttachment[]>();

  constructor(cluster: SimCluster, run: SimRun) {
    this.#run = run;
    this.#cluster = cluster;
    cluster.witness(({ changes }, tx) => {
      if (changes.some(({ kind }) => kind !== "resource")) this.#check(tx);
    });
  }

  survey(machine: SimMachine): readonly SurveyedBridge[] {
    return this.#bridgesOf(machine).map(({ network, addresses }) => ({
      networkId: network.id,
      gateways: addresses.map(bareAddress),
    }));
  }

  #bridgesOf(machine: SimMachine): readonly NetworkAttachment[] {
    return this.#bridges.get(machine) ?? [];
  }

  #check(tx: ReadTx): void {
    const owners = new Map<string, string>();
    const claim = (owner: string, all: readonly Pick<NetworkAttachment, "addresses">[]): void => {
      for (const address of all.flatMap(({ addresses }) => addresses)) {
        const other = owners.get(address) ?? owner;
        assert(other === owner, `Address ${address} belongs to ${other} and to ${owner}`);
        owners.set(address, owner);
      }
    };
    for (const { id, endpoint } of tx.services.all())
      claim(`service ${id}`, [{ addresses: endpoint?.virtualIps.map(({ addr }) => addr) ?? [] }]);
    for (const { id, attachments } of tx.nodes.all()) claim(`node ${id}`, attachments);
    for (const { id, status, networks } of tx.tasks.all())
      if (status.state <= TaskState.RUNNING) claim(`task ${id}`, networks);
    for (const machine of this.#cluster.members) {
      const nodeId = this.#cluster.nodeIdOf(machine);
      // A worker removes the containers that a restore has not adopted as soon as it connects.
      const tasks = machine.engine.running.flatMap(({ task }) =>
        tx.tasks.get(task.id) ? task : [],
      );
      excuse(this.#run, "unadopted", tasks.length < machine.engine.running.length);
      for (const { id, networks } of tasks) claim(`task ${id}`, networks);
      this.#syncBridges(machine, tasks, tx.nodes.get(nodeId)?.attachments ?? []);
      claim(`node ${nodeId}`, this.#bridgesOf(machine));
    }
  }

  #syncBridges(
    machine: SimMachine,
    tasks: readonly Task[],
    assigned: readonly NetworkAttachment[],
  ): void {
    const used = new Set(
      tasks.flatMap(({ networks }) => networks.map(({ network }) => network.id)),
    );
    const bridges = this.#bridgesOf(machine).filter(({ network }) => used.has(network.id));
    for (const attachment of assigned) {
      const bridge = bridges.find(({ network }) => network.id === attachment.network.id);
      if (!bridge) bridges.push(attachment);
      const [actual, wanted] = [bridge ?? attachment, attachment].map((each) =>
        each.addresses.join(),
      );
      assert(
        actual === wanted,
        `${machine.name} gets the gateway ${wanted} while its containers use ${actual}`,
      );
    }
    this.#bridges.set(machine, bridges);
  }
}
