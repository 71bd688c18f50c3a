import type { JsonView } from "../../engine/json-view.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import type { EntryChange, TunnelEntry } from "../../overlay/tunnel-entries.ts";
import { outputOf, type Run } from "../kernel/programs.ts";
import { listingOf } from "./listing.ts";

/** See `Kernel.entries`. */
export async function listEntries(
  run: Run,
  only: string | undefined,
  signal: AbortSignal,
): Promise<readonly TunnelEntry[]> {
  const filter = only === undefined ? [] : ["dev", only];
  const forwarding = await listingOf(run, ["bridge", "-j", "fdb", "show", ...filter], signal);
  const argv = ["ip", "-j", "neigh", "show", ...filter, "nud", "permanent"];
  const neighbours = await listingOf(run, argv, signal);
  // The listing of one interface omits its name.
  const byDevice = new Map<string, JsonView[]>();
  for (const json of forwarding) {
    const device = only ?? json.at("ifname").text();
    if (!byDevice.get(device)?.push(json)) byDevice.set(device, [json]);
  }
  return [
    ...[...byDevice].flatMap(([device, listing]) => forwardingEntries(device, listing)),
    ...neighbours.map((each): TunnelEntry => {
      const [device, address] = [only ?? each.at("dev").text(), bareAddress(each.at("dst").text())];
      return { kind: "neighbour", device, address, mac: each.at("lladdr").text() };
    }),
  ];
}

/** Pairs the tunnel's own entries with the bridge's static entries for the tunnel's port. */
function forwardingEntries(device: string, listing: readonly JsonView[]): readonly TunnelEntry[] {
  const nodes = new Map<string, string>();
  const bridged = new Set<string>();
  for (const json of listing) {
    const mac = json.at("mac").text();
    if (json.at("dst").exists) nodes.set(mac, bareAddress(json.at("dst").text()));
    else if (json.at("state").text() === "static") bridged.add(mac);
  }
  return [...new Set([...nodes.keys(), ...bridged])].map((mac) => {
    const node = nodes.get(mac) ?? "";
    return { kind: "forwarding", device, mac, node, ...(!bridged.has(mac) && { isFlooded: true }) };
  });
}

/** See `Kernel.changeEntries`. */
export async function changeEntries(
  run: Run,
  { put, removed }: EntryChange,
  signal: AbortSignal,
): Promise<void> {
  for (const [program, kind] of [
    ["bridge", "forwarding"],
    ["ip", "neighbour"],
  ] as const) {
    const ofKind = (entries: readonly TunnelEntry[]): TunnelEntry[] =>
      entries.filter((each) => each.kind === kind);
    const stale = ofKind(removed).flatMap(deleteCommands);
    // Some entries may already be gone. -force continues past them, so ignore the exit code.
    if (stale.length > 0)
      await run([program, "-force", "-batch", "-"], `${stale.join("\n")}\n`, signal);
    const additions = ofKind(put).flatMap(replaceCommands);
    if (additions.length === 0) continue;
    await outputOf(run, [program, "-batch", "-"], `${additions.join("\n")}\n`, signal);
  }
}

/** The bridge's entry is not sticky, so a local container that takes over the address moves it. */
function replaceCommands(entry: TunnelEntry): readonly string[] {
  const { device, mac } = entry;
  if (entry.kind === "neighbour")
    return [`neigh replace ${entry.address} lladdr ${mac} dev ${device} nud permanent`];
  return [
    `fdb replace ${mac} dev ${device} dst ${entry.node} self permanent`,
    `fdb replace ${mac} dev ${device} master static`,
  ];
}

function deleteCommands(entry: TunnelEntry): readonly string[] {
  const { device, mac } = entry;
  if (entry.kind === "neighbour") return [`neigh del ${entry.address} dev ${device}`];
  return ["master", "self"].map((table) => `fdb del ${mac} dev ${device} ${table}`);
}
