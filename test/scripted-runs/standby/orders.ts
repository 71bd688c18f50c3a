import { assert } from "../../../src/base/assert.ts";
import { VOLUME_HOMES } from "../../../src/manager/volumes/volume-records.ts";
import type { VolumeHome } from "../../../src/model/generated/types.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";

const CHECK_MS = 1_000;

export interface Write {
  readonly text: string;
  readonly volume: string;
  readonly machine: SimMachine;
  isConfirmed: boolean;
  /** The store has had its volume as unprotected before the reply. */
  wasUnprotected: boolean;
  /** A power cut of the home, or a failover that a user forced, may have taken it. */
  wasAtRisk: boolean;
}

/**
 * Keeps the visitors' writes. A confirmed one must be on a second host, and stay on the home. Only a
 * write that left as unprotected may be lost, and never by an automatic failover.
 */
export class Orders {
  readonly homes = new Map<string, VolumeHome>();
  readonly counts = { failovers: 0, unprotected: 0 };
  readonly #cluster: SimCluster;
  #writes: Write[] = [];
  #nextId = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.witness(({ changes }) => {
      const objects = changes.flatMap((each) => (each.kind === "resource" ? each.object : []));
      for (const home of VOLUME_HOMES.valuesIn(objects)) this.#seeHome(home);
    });
    for (const machine of cluster.machines) {
      const losePower = machine.engine.losePower.bind(machine.engine);
      machine.engine.losePower = () => {
        this.#dropUnsynced(machine);
        losePower();
      };
    }
    this.#checkRegularly();
  }

  /** Writes through a container that answers, even on a former home. Each volume has a service of its name. */
  write(volume: string): Write | undefined {
    const machine = this.#cluster.machines.find(
      ({ engine }) =>
        engine.state.isWritable &&
        engine.answering.some(({ task }) => task.serviceAnnotations.name === volume),
    );
    if (!machine) return undefined;
    const text = String(++this.#nextId);
    machine.engine.volumes.write(volume, `${dataOn(machine, volume)}${text};`);
    const wasUnprotected = !!this.homes.get(volume)?.unprotectedMs;
    const write = { text, volume, machine, wasUnprotected, isConfirmed: false, wasAtRisk: false };
    this.#writes.push(write);
    return write;
  }

  confirm(write: Write): void {
    const { text, volume, machine, wasUnprotected } = write;
    const isCopied = this.#cluster.machines.some(
      (each) =>
        each !== machine &&
        (syncedOn(each, volume).has(text) || textsIn(dataOn(each, volume)).has(text)),
    );
    assert(isCopied || wasUnprotected, `write ${text} to ${volume} was confirmed without a copy`);
    write.isConfirmed = true;
  }

  /** For a command that discards writes on purpose. */
  forgetConfirmed(): void {
    this.#writes = this.#writes.filter(({ isConfirmed }) => !isConfirmed);
  }

  check(): void {
    const { machines } = this.#cluster;
    for (const [name, { hostname }] of this.homes) {
      const home = machines.find((each) => each.name === hostname);
      const texts = textsIn(home ? dataOn(home, name) : "");
      const lost = this.#writesTo(name).find(
        (each) =>
          each.isConfirmed && !texts.has(each.text) && !(each.wasUnprotected && each.wasAtRisk),
      );
      assert(!lost, `${name} on ${hostname} lacks the confirmed write ${lost?.text}`);
    }
  }

  #seeHome(home: VolumeHome): void {
    const former = this.homes.get(home.name);
    const { failover, unprotectedMs } = home;
    this.homes.set(home.name, home);
    if (unprotectedMs > 0 && former?.unprotectedMs === 0) this.counts.unprotected++;
    const isFailover = !!failover && failover.atMs !== former?.failover?.atMs;
    if (isFailover) this.counts.failovers++;
    // Only an automatic failover can be undone.
    const isForced = isFailover && failover.unusedSnapshot === "";
    for (const write of this.#writesTo(home.name)) {
      if (unprotectedMs > 0 && !write.isConfirmed) write.wasUnprotected = true;
      if (isForced && unprotectedMs > 0) write.wasAtRisk = true;
    }
  }

  /** The application never calls `fsync`, so only a snapshot puts its writes on the disk. */
  #dropUnsynced(machine: SimMachine): void {
    for (const name of this.homes.keys()) {
      const synced = syncedOn(machine, name);
      const texts = textsIn(dataOn(machine, name));
      const lost = this.#writesTo(name).filter(
        (each) => each.machine === machine && !synced.has(each.text) && texts.delete(each.text),
      );
      for (const write of lost) write.wasAtRisk = true;
      if (lost.length > 0) machine.engine.volumes.change(name, { data: [...texts, ""].join(";") });
    }
  }

  #writesTo(name: string): readonly Write[] {
    return this.#writes.filter(({ volume }) => volume === name);
  }

  #checkRegularly(): void {
    this.check();
    this.#cluster.sim.schedule(CHECK_MS, () => this.#checkRegularly());
  }
}

function dataOn({ engine }: SimMachine, volume: string): string {
  return engine.volumes.get(volume)?.data ?? "";
}

function syncedOn({ engine }: SimMachine, volume: string): ReadonlySet<string> {
  const snapshots = [...engine.pools.byId.values()].flatMap((pool) => [...pool.snapshots.values()]);
  return textsIn(snapshots.map((files) => files[volume] ?? "").join(""));
}

function textsIn(data: string): Set<string> {
  return new Set(data.split(";").slice(0, -1));
}
