import { spawn } from "node:child_process";
import { once } from "node:events";
import { joinableDirectory, groupOf } from "./processes.ts";
import { environment, run } from "./shell.ts";

/** A host's port on the switch. */
export interface SwitchPort {
  readonly name: string;
  readonly address: string;
  /** A process in the host's network namespace. */
  readonly anchorPid: number;
}

/** Frame loss between hosts, in one direction. */
export interface Loss {
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** 1 to 99; without it, all frames are lost. */
  readonly percent?: number;
  /** Limits the loss to frames that match this nftables expression, such as `udp dport 4789`. */
  readonly match?: string;
}

/** Frames from and to hosts in `cut` are dropped; `sides` is filled by `partition`, `losses` by `lose`. */
const FILTER = `table bridge rig {
  set cut { type ifname; }
  chain losses { type filter hook forward priority 2; }
  chain sides { type filter hook forward priority 1; }
  chain cables { type filter hook forward priority 0; iifname @cut drop; oifname @cut drop; }
}`;

/** Address range shared by all rigs. */
export const NETWORK = "10.77.0.0/16";

export function addressOf(slot: number, index: number): string {
  return `10.77.${slot}.${index}`;
}

export type Protocols = "ipv4" | "dual" | "ipv6";

/** Returns the IPv6 address of the host with this IPv4 address: fd77:102::1 for 10.77.2.1. */
export function ipv6Of({ address }: { readonly address: string }): string {
  const [slot = 0, index = 0] = address.split(".").slice(2).map(Number);
  return `fd77:${100 + slot}::${index}`;
}

/**
 * Connects the hosts through a bridge. The bridge has its own network namespace, which isolates it
 * from this machine's firewall and bridge settings. This machine is connected as .254.
 */
export class Switch {
  readonly #slot: number;
  readonly #pid: number;

  private constructor(slot: number, pid: number) {
    this.#slot = slot;
    this.#pid = pid;
  }

  static attach(slot: number, pid: number): Switch {
    return new Switch(slot, pid);
  }

  static async start(slot: number): Promise<Switch> {
    const group = await joinableDirectory(groupOf(slot, "switch", "daemon"));
    const script = 'echo $$ > "$1/cgroup.procs"; echo ready; exec sleep infinity >&-';
    const child = spawn("unshare", ["--net", "sh", "-c", script, "switch", group], {
      detached: true,
      stdio: ["ignore", "pipe", "inherit"],
      env: environment(),
    });
    await once(child.stdout, "data");
    child.stdout.destroy();
    child.unref();
    const pid = child.pid ?? 0;
    const uplink = uplinkName(slot);
    await run(["ip", "-batch", "-"], {
      input: [
        `link add ${uplink} type veth peer name uplink netns ${pid}`,
        `addr add ${addressOf(slot, 254)}/24 dev ${uplink}`,
        `link set ${uplink} up`,
      ].join("\n"),
    });
    await run([...inNamespace(pid), "ip", "-batch", "-"], {
      input: [
        "link set lo up",
        "link add rig type bridge",
        "link set rig up",
        "link set uplink master rig",
        "link set uplink up",
      ].join("\n"),
    });
    await run([...inNamespace(pid), "nft", FILTER]);
    return new Switch(slot, pid);
  }

  get pid(): number {
    return this.#pid;
  }

  async plugIn(ports: readonly SwitchPort[], protocols: Protocols = "ipv4"): Promise<void> {
    const vethCommands = ports.flatMap(({ name, anchorPid }) => [
      `link add ${name} type veth peer name eth0 netns ${anchorPid}`,
      `link set ${name} master rig`,
      `link set ${name} up`,
    ]);
    await run([...inNamespace(this.#pid), "ip", "-batch", "-"], { input: vethCommands.join("\n") });
    const ends = ports.map(({ address, anchorPid }) =>
      run([...inNamespace(anchorPid), "ip", "-batch", "-"], {
        input: [
          "link set lo up",
          "link set eth0 up",
          ...(protocols === "ipv4" ? [] : [`addr add ${ipv6Of({ address })}/64 dev eth0 nodad`]),
          ...(protocols === "ipv6"
            ? []
            : [
                `addr add ${address}/24 dev eth0`,
                `route add default via ${addressOf(this.#slot, 254)}`,
              ]),
        ].join("\n"),
      }),
    );
    await Promise.all(ends);
  }

  /** Silently drops all traffic to and from a host. */
  async cut(name: string): Promise<void> {
    await this.#filter(`add element bridge rig cut { ${name} }`);
  }

  /** Undoes `cut`. */
  async heal(name: string): Promise<void> {
    const add = `add element bridge rig cut { ${name} }`; // Deleting a missing element fails.
    await this.#filter(`${add}; delete element bridge rig cut { ${name} }`);
  }

  /**
   * Drops traffic between different sides; `[]` ends the partition. This machine still reaches all
   * hosts.
   */
  async partition(sides: readonly (readonly string[])[]): Promise<void> {
    const rules = sides.flatMap((side) => {
      const others = sides.filter((other) => other !== side).flat();
      if (side.length === 0 || others.length === 0) return [];
      const names = `iifname { ${side.join(", ")} } oifname { ${others.join(", ")} }`;
      return [`add rule bridge rig sides ${names} drop`];
    });
    // One transaction, so that no frame passes between the flush and the new rules.
    await this.#filter(["flush chain bridge rig sides", ...rules].join("; "));
  }

  /** Replaces the frame loss rules; `[]` removes them. */
  async lose(losses: readonly Loss[]): Promise<void> {
    const rules = losses.map(({ from, to, percent, match = "" }) => {
      const names = `iifname { ${from.join(", ")} } oifname { ${to.join(", ")} }`;
      const chance = percent === undefined ? "" : `numgen random mod 100 < ${percent}`;
      return `add rule bridge rig losses ${names} ${match} ${chance} drop`;
    });
    await this.#filter(["flush chain bridge rig losses", ...rules].join("; "));
  }

  async #filter(commands: string): Promise<void> {
    await run([...inNamespace(this.#pid), "nft", commands]);
  }
}

/** Removes this machine's link to the switch, if present. */
export async function removeUplink(slot: number): Promise<void> {
  await run(["ip", "link", "del", uplinkName(slot)]).catch(() => undefined);
}

function uplinkName(slot: number): string {
  return `skrig${slot}`;
}

function inNamespace(pid: number): string[] {
  return ["nsenter", "--target", String(pid), "--net"];
}
