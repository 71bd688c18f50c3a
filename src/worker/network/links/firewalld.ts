import { existsSync } from "node:fs";
import { BRIDGE_PREFIX } from "../../overlay/network-plan.ts";
import { outputOf, type Run } from "../kernel/programs.ts";

/** An engine that finds firewalld creates this zone for its bridges. */
const ZONE = "docker";
/** Captures an interface, which may end in a wildcard, and its zone. */
const BINDING = /iifname "([^"]+)" (?:goto|jump) filter_IN_(?!policy_)(\w+)/g;

/**
 * Adds the bridges to the engine's firewalld zone. Older engines omit internal networks, whose DNS
 * queries and traffic firewalld would reject. Reads nftables first, because `firewall-cmd` is slow.
 */
export async function syncFirewalld(
  run: Run,
  bridges: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { code, stdout } = await run(["nft", "list", "table", "inet", "firewalld"], "", signal);
  if (code !== 0) return; // firewalld is not running.
  for (const option of zoneChanges(stdout, bridges, (name) => existsSync(`/sys/class/net/${name}`)))
    await outputOf(run, ["firewall-cmd", `--zone=${ZONE}`, option], "", signal);
}

/** Returns options for `firewall-cmd`. A bridge that the operator has put into a zone stays there. */
export function zoneChanges(
  listing: string,
  bridges: readonly string[],
  exists: (device: string) => boolean,
): readonly string[] {
  const zones = new Map([...listing.matchAll(BINDING)].map(([, name = "", zone]) => [name, zone]));
  if (![...zones.values()].includes(ZONE)) return [];
  const names = [...zones.keys()];
  const isBound = (bridge: string): boolean =>
    names.some(
      (name) => name === bridge || (name.endsWith("*") && bridge.startsWith(name.slice(0, -1))),
    );
  const own = new RegExp(`^${BRIDGE_PREFIX}\\d+$`);
  const stale = names.filter((name) => own.test(name) && zones.get(name) === ZONE && !exists(name));
  return [
    ...bridges
      .filter((bridge) => !isBound(bridge) && exists(bridge))
      .map((bridge) => `--add-interface=${bridge}`),
    ...stale.map((bridge) => `--remove-interface=${bridge}`),
  ];
}
