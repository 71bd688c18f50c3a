import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import type { MachineIdentity } from "../state/machine-identity.ts";

export function identifyMachine(address: string): MachineIdentity {
  const own = Object.values(networkInterfaces())
    .flat()
    .find((each) => each?.address === address && !each.internal);
  return {
    hardware:
      comparableUuid(readFact("/sys/class/dmi/id/product_uuid")) ||
      readFact("/sys/firmware/devicetree/base/serial-number"),
    system: readFact("/etc/machine-id"),
    address,
    mac: own?.mac ?? "",
  };
}

/** Sorts the bytes. Their order depends on the firmware's version, and their case on the kernel's. */
export function comparableUuid(uuid: string): string {
  return (uuid.toLowerCase().match(/[0-9a-f]{2}/g) ?? []).toSorted().join("");
}

function readFact(path: string): string {
  try {
    return readFileSync(path, "utf8").replaceAll("\0", "").trim();
  } catch {
    return ""; // This platform lacks it, or the daemon is not root.
  }
}
