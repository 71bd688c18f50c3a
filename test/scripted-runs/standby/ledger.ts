import { assert } from "../../../src/base/assert.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import type { Failover, ServiceSpec, Task } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { needsLease } from "../../../src/model/node/leases.ts";
import { plainVolumeNamesOf } from "../../../src/model/task/named-volumes.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { mounting } from "../../support/volumes.ts";
import { watchWriters } from "../at-most-one/writers.ts";

export const VOLUMES = ["data", "wal"];
const WRITE_MS = 1000;

/** Returns the service `db`. Its tasks ignore the stop signal. */
export function databaseSpec(
  standby: string | undefined,
  volumes = VOLUMES,
  constraints: readonly string[] = [],
): ServiceSpec {
  const labels = standby === undefined ? {} : { [LABELS.standby.key]: standby };
  const spec = mounting("db", volumes, { labels, constraints });
  return {
    ...spec,
    task: { ...spec.task, container: { ...spec.task.container!, command: ["stubborn"] } },
  };
}

/**
 * Has each container of `db` append the time to all its volumes, every second. Each new container must find
 * all earlier writes, except those from the instant that a failover has reported.
 */
export class Ledger {
  readonly failovers: Failover[] = [];
  /** Number of the writes that each failover has lost. */
  readonly losses: number[] = [];
  readonly #cluster: SimCluster;
  /** The latest text of each volume, and the host that wrote it. */
  readonly #latest = new Map<string, string>();
  #writer: SimMachine | undefined;
  #homeId = "";
  /** The earliest reported instant since the last start. */
  #lostSinceMs = Infinity;
  /** What former homes had when they were given up. */
  readonly #abandoned: { readonly machine: SimMachine; readonly text: string }[] = [];

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    watchWriters(
      cluster,
      (running, starting) => needsLease(running) && running.serviceId === starting.serviceId,
    );
    cluster.witness(({ changes }) => {
      for (const change of changes.filter(({ action }) => action !== "remove")) {
        const [home] = change.kind === "resource" ? VOLUME_HOMES.valuesIn([change.object]) : [];
        if (home?.name !== "data") continue;
        this.#homeId = home.nodeId;
        if (!home.failover || home.failover.atMs === this.failovers.at(-1)?.atMs) continue;
        this.failovers.push(home.failover);
        this.#lostSinceMs = Math.min(this.#lostSinceMs, home.failover.lostSinceMs);
      }
    });
    for (const machine of cluster.machines) {
      machine.engine.watchdog.gates.reopenListeners.push(({ id, serviceAnnotations }) => {
        const isReplaced = serviceAnnotations.name === "db" && machine !== this.#writer;
        cluster.sim.schedule(0, () => assert(!isReplaced, `${id} resumes on a former home`));
      });
      const { onStart } = machine.engine;
      machine.engine.onStart = (task) => {
        onStart(task);
        if (task.serviceAnnotations.name === "db") this.#checkStart(machine, task);
      };
    }
    this.#write();
  }

  /** Throws if the data of a former home is gone. */
  checkNothingOverwritten(): void {
    for (const { machine, text } of this.#abandoned) {
      const { volumes } = machine.engine;
      const isKept = volumes.names.some((name) => volumes.get(name)?.data.startsWith(text));
      assert(isKept, `${machine.name} has lost the data from its time as the home`);
    }
  }

  #checkStart(machine: SimMachine, task: Task): void {
    if (task.nodeId !== this.#homeId) {
      // A manual failover does not wait until the former home knows of it.
      assert(
        this.failovers.some(({ nodeId }) => nodeId === task.nodeId),
        `${task.id} starts on ${machine.name}, which is not the home`,
      );
      return;
    }
    const cuts = plainVolumeNamesOf(task.spec).map((name) => {
      const [found, expected] = [
        machine.engine.volumes.get(name)?.data ?? "",
        this.#latest.get(name) ?? "",
      ];
      assert(
        expected.startsWith(found),
        `${name} on ${machine.name} has writes of another history`,
      );
      const lost = expected.slice(found.length).split(";").slice(0, -1).map(Number);
      assert(
        lost.every((ms) => ms >= this.#lostSinceMs),
        `${name} on ${machine.name} lacks the write of ${lost[0]}, and the reported instant is ${this.#lostSinceMs}`,
      );
      if (name === "data" && lost.length > 0) {
        this.losses.push(lost.length);
        this.#abandoned.push({ machine: this.#writer!, text: expected });
      }
      this.#latest.set(name, found);
      return VOLUMES.includes(name) ? lost.length : undefined;
    });
    assert(
      new Set(cuts.filter((count) => count !== undefined)).size <= 1,
      "the volumes are from different instants",
    );
    [this.#writer, this.#lostSinceMs] = [machine, Infinity];
  }

  #write(): void {
    const { sim, machines } = this.#cluster;
    for (const machine of machines.filter(({ engine }) => engine.state.isWritable)) {
      const { answering, volumes } = machine.engine;
      for (const { task } of answering.filter(
        (each) => each.task.serviceAnnotations.name === "db",
      )) {
        for (const name of plainVolumeNamesOf(task.spec)) {
          const text = `${volumes.get(name)?.data}${Math.floor(sim.wallMs)};`;
          volumes.write(name, text);
          if (machine === this.#writer) this.#latest.set(name, text);
        }
      }
    }
    sim.schedule(WRITE_MS, () => this.#write());
  }
}
