import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { POOL_FILE_PREFIX } from "../../../src/model/task/pools.ts";
import { RESET_NETWORK } from "../reboot/scene.ts";
import type { Host } from "../rig/host.ts";
import { groupOf, joinableDirectory } from "../rig/processes.ts";
import type { Rig } from "../rig/rig.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { OwnDisk } from "../sick/own-disk.ts";
import type { HostFacts } from "./evidence.ts";

/** The file is sparse, and a pool's reserved blocks take no space in it. */
const DISK_GIB = 80;
const INODES = 500_000;
const FACTS = `grep VmRSS /proc/$(systemctl show --value -p MainPID skeind)/status | tr -dc '0-9\\n'
find /var/lib/docker/volumes -maxdepth 1 -name '${POOL_FILE_PREFIX}*' -mmin +5 | wc -l
docker volume ls -q`;

type During = () => Promise<unknown>;

export function addDisk(host: Host): Promise<OwnDisk> {
  return OwnDisk.mount(host, DISK_GIB, INODES);
}

/** A host and its faults. Each fault lasts until `during` has ended. */
export class Server {
  readonly name: string;
  readonly address: string;
  readonly system: SystemdHost;
  readonly disk: OwnDisk;
  readonly #rig: Rig;

  constructor(rig: Rig, system: SystemdHost) {
    this.name = system.host.name;
    this.address = system.host.address;
    this.system = system;
    this.disk = new OwnDisk(system.host);
    this.#rig = rig;
  }

  async facts(): Promise<HostFacts> {
    const [kibibytes, pools, ...volumes] = (await this.system.sh(FACTS)).split("\n");
    return {
      name: this.name,
      daemonMiB: Number(kibibytes) / 1024,
      idlePools: Number(pools),
      volumes,
    };
  }

  /** Drops all its packets. */
  async unplug(during: During): Promise<void> {
    const { network } = this.#rig;
    await network.cut(this.name);
    await during().finally(() => network.heal(this.name));
  }

  /** Visitors and the laptop still reach it. */
  async separate(peers: readonly Server[], during: During): Promise<void> {
    const { network } = this.#rig;
    await network.partition([[this.name], peers.map(({ name }) => name)]);
    await during().finally(() => network.partition([]));
  }

  /** As in a live migration, no process runs and no packet passes. */
  async pause(during: During): Promise<void> {
    const group = await joinableDirectory(dirname(groupOf(this.#rig.slot, this.name, "daemon")));
    const file = join(group, "cgroup.freeze");
    await writeFile(file, "1");
    await this.unplug(during).finally(() => writeFile(file, "0"));
  }

  reboot(during: During): Promise<void> {
    return this.system.reboot(() => this.unplug(() => this.#resetNetwork().then(during)));
  }

  /** The disk loses all writes that were not synced. */
  cutPower(during: During): Promise<void> {
    return this.#powerCycle(async () => {
      await this.disk.fail();
      await this.#changeDisk(() => this.disk.attach());
      await during();
    });
  }

  /** The new disk is empty. The installed packages stay. */
  replaceDisk(during: During): Promise<void> {
    return this.#powerCycle(() => this.#changeDisk(() => addDisk(this.system.host)).then(during));
  }

  async #powerCycle(during: During): Promise<void> {
    await this.unplug(during).finally(() => this.system.boot());
  }

  async #changeDisk(attach: During): Promise<void> {
    await this.system.host.crash();
    await this.#resetNetwork();
    await this.system.changeDisk(() => this.disk.detach().then(attach));
  }

  #resetNetwork(): Promise<string> {
    return this.system.host.exec(["sh", "-ec", RESET_NETWORK]);
  }
}
