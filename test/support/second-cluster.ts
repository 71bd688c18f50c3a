import { writerPause } from "../../src/manager/volumes/writer-records.ts";
import type { WriterPause } from "../../src/model/status/writer-pause.ts";
import type { Manager } from "../../src/node/manager/manager.ts";
import { Clones, type DiskImage } from "../simulator/disk-image.ts";
import { SimRepositories } from "../simulator/repositories.ts";
import type { Simulation } from "../simulator/simulation.ts";
import { ENTRY_JOB } from "./entry.ts";

/** Machines behind a firewall, which reach the same backups and DNS as the real cluster. */
export class SecondCluster extends Clones {
  constructor(sim: Simulation, images: readonly DiskImage[], onWrite: (what: string) => void) {
    super(sim, images);
    for (const machine of this.machines) {
      SimRepositories.on(this.network).onWrite.set(machine, (action, url) =>
        onWrite(`${action} ${url}`),
      );
      machine.engine.onStart = ({ serviceAnnotations: { name } }) => {
        if (name === ENTRY_JOB.annotations.name) onWrite("DNS");
      };
    }
  }

  get managers(): readonly Manager[] {
    return this.machines.flatMap((machine) => this.memberOf(machine)?.manager ?? []);
  }

  get pause(): WriterPause | undefined {
    return this.managers.find((manager) => manager.status().leading)?.store.view(writerPause);
  }
}
