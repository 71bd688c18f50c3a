import "../../support/environment.ts";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Host, type HostRecord } from "./host.ts";
import { recordLookups } from "./lookups.ts";
import { addressOf, removeUplink, Switch, type Protocols } from "./network.ts";
import { DEFAULT_ENGINE, engineTree, type EngineName } from "./newer-engine.ts";
import { installMissing } from "./prerequisites.ts";
import { killAll, removeGroups } from "./processes.ts";
import { claimSlot, HOME, releaseSlot, sweepStale, takenSlots } from "./slots.ts";

export interface HostSpec {
  readonly engine?: EngineName | "none";
}

export interface RigSpec {
  /** One entry per host (h1, h2, …), or a number of default hosts. */
  readonly hosts: number | readonly HostSpec[];
  /** Additional tags for the test image, such as "web:2". */
  readonly tags?: readonly string[];
  /** IP versions of the hosts. With "ipv6", `Host.address` is not assigned. Default: "ipv4". */
  readonly protocols?: Protocols;
  /** Keeps the rig after this process exits, for manual use. */
  readonly kept?: boolean;
}

/**
 * A set of hosts with real Docker Engines on a private network, all on this machine.
 *
 * The creating process owns the rig. If that process dies, the next `Rig.up` cleans up after it.
 */
export class Rig {
  readonly slot: number;
  readonly hosts: readonly Host[];
  readonly network: Switch;

  private constructor(slot: number, network: Switch, hosts: readonly Host[]) {
    this.slot = slot;
    this.network = network;
    this.hosts = hosts;
  }

  /** Sets up hosts and starts their engines; installs missing Debian packages. Needs root. */
  static async up({ hosts, tags = [], kept = false, protocols }: RigSpec): Promise<Rig> {
    await installMissing();
    await Rig.removeAbandoned();
    const specs: readonly HostSpec[] =
      typeof hosts === "number" ? Array.from({ length: hosts }, () => ({})) : hosts;
    const slot = await claimSlot({ kept });
    try {
      const rig = await build(slot, specs);
      await Promise.all(
        rig.hosts.map((host, index) =>
          specs[index]?.engine === "none" ? Promise.resolve() : host.startEngine(tags),
        ),
      );
      return rig;
    } catch (error) {
      await takeDown(slot);
      throw error;
    }

    async function build(slot: number, specs: readonly HostSpec[]): Promise<Rig> {
      const network = await Switch.start(slot);
      const trees: (string | undefined)[] = [];
      for (const { engine = DEFAULT_ENGINE } of specs) trees.push(await engineTree(engine));
      const newHosts = await Promise.all(
        trees.map((tree, index) =>
          Host.create({
            slot,
            name: `h${index + 1}`,
            address: addressOf(slot, index + 1),
            directory: join(directoryOf(slot), `h${index + 1}`),
            tree,
          }),
        ),
      );
      await network.plugIn(
        newHosts.map(({ record }) => record),
        protocols,
      );
      const taps = newHosts.map(({ name, record }) => ({
        place: name,
        pid: record.anchorPid,
        device: "lo",
      }));
      // An engine gives its containers public nameservers if the host has only a local one.
      taps.push({ place: "the uplink", pid: network.pid, device: "uplink" });
      await Promise.all(taps.map((tap) => recordLookups(slot, tap)));
      const saved: SavedRig = {
        switchPid: network.pid,
        hosts: newHosts.map(({ record }) => record),
      };
      await writeFile(join(directoryOf(slot), "rig.json"), JSON.stringify(saved));
      return new Rig(slot, network, newHosts);
    }
  }

  /** Takes down the rigs whose owner has died. */
  static removeAbandoned(): Promise<void> {
    return sweepStale(clear);
  }

  /** Finds a rig that another process has set up. */
  static async attach(slot: number): Promise<Rig> {
    const text = await readFile(join(directoryOf(slot), "rig.json"), "utf8");
    const { switchPid, hosts } = JSON.parse(text) as SavedRig;
    return new Rig(
      slot,
      Switch.attach(slot, switchPid),
      hosts.map((record) => new Host(record)),
    );
  }

  /** The numbers of all rigs on this machine. */
  static taken(): Promise<number[]> {
    return takenSlots();
  }

  /** Host `h<number>`, counted from 1. */
  host(number: number): Host {
    const host = this.hosts[number - 1];
    if (host === undefined) throw new Error(`There is no host h${number} in this rig`);
    return host;
  }

  /** Removes the rig's processes, namespaces, mounts, interfaces and files. */
  async down(): Promise<void> {
    await takeDown(this.slot);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.down();
  }
}

interface SavedRig {
  readonly switchPid: number;
  readonly hosts: readonly HostRecord[];
}

/** Killing the processes destroys their namespaces, and with them the network and the mounts. */
async function clear(slot: number): Promise<void> {
  await killAll({ slot });
  await removeUplink(slot);
  await removeGroups(slot);
  await rm(directoryOf(slot), { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
}

async function takeDown(slot: number): Promise<void> {
  await clear(slot);
  await releaseSlot(slot);
}

function directoryOf(slot: number): string {
  return join(HOME, "rigs", String(slot));
}
