import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { canonicalIp } from "../../model/ip-address.ts";

/** One IPv4 or IPv6 address of this machine. */
export interface MachineAddress {
  readonly interface: string;
  readonly address: string;
  readonly family: "IPv4" | "IPv6";
  readonly internal: boolean;
}

/** IFA_F_TEMPORARY. Source: Linux include/uapi/linux/if_addr.h. */
const TEMPORARY = 0x01;

/** Omits IPv6 privacy addresses, which expire within days. */
export function machineAddresses(): readonly MachineAddress[] {
  const temporary = temporaryAddresses(readIpv6Table());
  return Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ address }) => !temporary.includes(address))
      .map(({ address, family, internal }) => ({ interface: name, address, family, internal })),
  );
}

/** Parses `/proc/net/if_inet6`. */
export function temporaryAddresses(table: string): readonly string[] {
  return table.split("\n").flatMap((line) => {
    const [digits = "", _index, _prefix, _scope, flags = "0"] = line.split(/\s+/);
    if ((Number.parseInt(flags, 16) & TEMPORARY) === 0) return [];
    return canonicalIp(digits.replace(/(.{4})(?=.)/g, "$1:")) ?? [];
  });
}

function readIpv6Table(): string {
  try {
    return readFileSync("/proc/net/if_inet6", "utf8");
  } catch {
    return ""; // The kernel has no IPv6.
  }
}
