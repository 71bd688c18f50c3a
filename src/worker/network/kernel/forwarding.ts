import { readFileSync, writeFileSync } from "node:fs";

const SETTING = "/proc/sys/net/ipv4/ip_forward";

/** Also true if the setting cannot be read. */
export function isForwarding(): boolean {
  try {
    return readFileSync(SETTING, "utf8").trim() !== "0";
  } catch {
    return true;
  }
}

/** Returns false if the setting is read-only, as in a container. */
export function enableForwarding(): boolean {
  try {
    writeFileSync(SETTING, "1");
    return true;
  } catch {
    return false;
  }
}
