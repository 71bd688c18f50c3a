import type { Host } from "../rig/host.ts";

/**
 * Masks addresses, generated names and counters. Their values may change, but their number must
 * not.
 */
const MASKS: readonly (readonly [RegExp, string])[] = [
  [/(?:[0-9a-f]{2}:){5}[0-9a-f]{2}/g, "MAC"],
  [/\b\d+\.\d+\.\d+\.\d+\b/g, "ADDRESS"],
  [/\b[0-9a-f]{1,4}(?::[0-9a-f]{0,4}){2,7}\b|\bfe80::\S+/g, "ADDRESS6"],
  [/veth[0-9a-f]+(?:@if\d+)?/g, "VETH"],
  [/skein_[0-9a-z]+/g, "TABLE"],
  [/\[\d+:\d+\]|counter packets \d+ bytes \d+/g, ""],
];

/** Commands that list a host's network state, one object per line. */
const LIST_COMMANDS: readonly (readonly string[])[] = [
  ["sh", "-c", "ip -br link | cut -d' ' -f1"],
  ["ip", "-br", "-4", "address"],
  ["ip", "route", "show", "table", "all", "type", "unicast"],
  ["ip", "rule"],
  ["ip", "neigh", "show", "nud", "permanent"],
  ["sh", "-c", "bridge fdb show | grep ' dst '"],
  ["nft", "list", "ruleset"],
  ["docker", "network", "ls", "--format", "{{.Name}} {{.Driver}}"],
];

/** Counts each line of network state across all hosts, so that task placement does not matter. */
export async function footprintOf(hosts: readonly Host[]): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const host of hosts) {
    for (const [program = "", ...args] of LIST_COMMANDS) {
      const output =
        program === "docker"
          ? await host.docker(...args)
          : (await host.attempt([program, ...args])).stdout;
      for (const line of output.split("\n")) {
        const text = MASKS.reduce(
          (masked, [pattern, replacement]) => masked.replace(pattern, replacement),
          line,
        ).trim();
        const key = `${program}: ${text}`;
        if (text !== "") counts[key] = (counts[key] ?? 0) + 1;
      }
    }
  }
  return Object.fromEntries(Object.entries(counts).sort(([a], [b]) => (a < b ? -1 : 1)));
}
