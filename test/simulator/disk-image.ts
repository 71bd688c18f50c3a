import type { Member } from "../../src/node/membership/member.ts";
import { blobsOf } from "./blobs.ts";
import type { SimDisk } from "./disk.ts";
import type { EngineOptions } from "./engine-options.ts";
import type { SimContainer } from "./engine.ts";
import { SimMachine, type Daemon } from "./machine.ts";
import { SimNetwork } from "./network.ts";
import { runNode } from "./node.ts";
import type { SimPools } from "./pools.ts";
import type { Simulation } from "./simulation.ts";
import type { VolumesImage } from "./volumes.ts";

/** All disks of a machine at one instant, like a provider's snapshot. */
export interface DiskImage {
  readonly hostname: string;
  readonly engine: EngineOptions;
  readonly databases: ReadonlyMap<string, SimDisk["contents"]>;
  readonly blobs: ReadonlyMap<string, Uint8Array>;
  readonly containers: readonly SimContainer[];
  readonly volumes: VolumesImage;
  readonly pools: SimPools["byId"];
}

export function takeImage(machine: SimMachine): DiskImage {
  const { engine, diskNames } = machine;
  return {
    hostname: machine.name,
    engine: engine.options,
    databases: new Map(diskNames.map((name) => [name, new Map(machine.disk(name).contents)])),
    blobs: new Map(blobsOf(machine).contents),
    containers: engine.containers.map((each) => ({ ...each })),
    volumes: engine.volumes.takeImage(),
    pools: structuredClone(engine.pools.byId),
  };
}

/** Cuts the machine's power and replaces its disks. The image may be another machine's. */
export function restoreImage(machine: SimMachine, image: DiskImage): void {
  const { engine } = machine;
  machine.wipe("everything");
  for (const [name, contents] of image.databases) machine.disk(name).put(contents);
  blobsOf(machine).contents.clear();
  for (const [digest, bytes] of image.blobs) blobsOf(machine).contents.set(digest, bytes);
  engine.loadContainers(image.containers);
  engine.volumes.loadImage(image.volumes);
  for (const [id, pool] of structuredClone(image.pools)) engine.pools.byId.set(id, pool);
}

/**
 * Machines made from images, behind a firewall: they have a network of their own, and keep their
 * names and addresses. They are off at first. No cluster's checkers or faults apply to them.
 */
export class Clones {
  readonly network: SimNetwork;
  readonly machines: readonly SimMachine[];
  readonly #members = new Map<SimMachine["process"], Member>();

  constructor(sim: Simulation, images: readonly DiskImage[]) {
    this.network = new SimNetwork(sim);
    const daemon: Daemon = (machine, process) =>
      runNode(machine, process, this.network, undefined, {}, ({ member }) => {
        this.#members.set(process, member);
      });
    this.machines = images.map((image) => {
      const machine = new SimMachine(sim, this.network.links, image.hostname, daemon, image.engine);
      restoreImage(machine, image);
      return machine;
    });
  }

  memberOf(machine: SimMachine): Member | undefined {
    return this.#members.get(machine.process);
  }
}
