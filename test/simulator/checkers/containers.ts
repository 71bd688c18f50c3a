import { assert } from "../../../src/base/assert.ts";
import type { Commit } from "../../../src/manager/store/store.ts";
import { UpdateConfig_UpdateOrder, type Task } from "../../../src/model/generated/types.ts";
import { needsLease } from "../../../src/model/node/leases.ts";
import type { SimContainer } from "../engine.ts";

/** A workload gives a volume with this prefix to one replica at a time. */
export const EXCLUSIVE_VOLUME = "exclusive-";

/** Checks on the engines, not in the store, that the containers of one slot or database never overlap. */
export class ContainerChecker {
  /** Ids of the services that have ever allowed an overlap. */
  readonly #startFirst = new Set<string>();

  /** Pass this to `HistoryChecker.witness`. */
  readonly onCommit = ({ changes }: Commit): void => {
    for (const { kind, object } of changes) {
      if (kind !== "service") continue;
      const orders = [object.spec?.update?.order, object.spec?.rollback?.order];
      if (orders.includes(UpdateConfig_UpdateOrder.START_FIRST)) this.#startFirst.add(object.id);
    }
  };

  /** Call it when an engine starts `task` while it runs `running`. */
  checkStart(host: string, task: Task, running: readonly Task[]): void {
    if (this.#startFirst.has(task.serviceId)) return;
    for (const other of running) {
      const start = `${host} starts ${task.id} while ${other.id} runs`;
      const isSameSlot = other.serviceId === task.serviceId && other.slot === task.slot;
      assert(!isSameSlot, `${start} in the same slot`);
      const volume = exclusiveVolumeOf(task);
      assert(volume === undefined || volume !== exclusiveVolumeOf(other), `${start} on ${volume}`);
    }
  }
}

/** Only a container that would still run but for its own exit may start again. */
export function checkRestart(host: string, { task, wasStopped }: SimContainer): void {
  const restart = `${host} restarts ${task.id} in place`;
  assert(wasStopped !== true, `${restart} after a stop or a reboot`);
  assert(task.jobIteration === undefined, `${restart}, although it is a job`);
  assert(!needsLease(task), `${restart}, although at most one may run`);
}

function exclusiveVolumeOf({ spec }: Task): string | undefined {
  return spec?.container?.mounts.find(({ source }) => source.startsWith(EXCLUSIVE_VOLUME))?.source;
}
