import { errorCodeOf, reasonOf } from "../../../../base/errors.ts";
import { omitUndefined } from "../../../../base/object/omit-undefined.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { scopedName, type ComposeModel } from "../../core/model.ts";
import { isExternal, type ComposeNetwork } from "../../core/fields/read-resources.ts";
import { isInSubnet } from "../../core/project/fixed-addresses.ts";
import type { NetworkSummary } from "../../../../cli/engine-api/network.ts";
import { nonEmpty } from "../../../../cli/spec/create-spec.ts";
import { listStackObjects, stackLabels } from "./stack-labels.ts";
import { hostBridgeOf } from "../../../../model/host-bridge.ts";

/** The engine's built-in networks, which always exist. */
const PREDEFINED = new Set(["host", "bridge", "none"]);

/** Returns the networks that the stack's services use, keyed by full name. */
function usedNetworks(
  stack: string,
  { services, networks }: ComposeModel,
): ReadonlyMap<string, ComposeNetwork | undefined> {
  const used = new Map<string, ComposeNetwork | undefined>();
  for (const { networks: uses } of services.values()) {
    for (const key of uses && uses.size > 0 ? uses.keys() : ["default"]) {
      const network = networks.get(key);
      used.set(network ? scopedName(stack, key, network) : `${stack}_${key}`, network);
    }
  }
  return used;
}

/** Only checks networks that a service uses. */
export async function missingExternalNetworks(
  client: EngineClient,
  stack: string,
  model: ComposeModel,
): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const [name, network] of usedNetworks(stack, model)) {
    if (!network || !isExternal(network) || PREDEFINED.has(name)) continue;
    if (!(await find(client, name))) missing.push(name);
  }
  return missing;
}

async function find(client: EngineClient, name: string): Promise<NetworkSummary | undefined> {
  try {
    return await client.get(`/networks/${encodeURIComponent(name)}`, { scope: "swarm" });
  } catch (error) {
    if (errorCodeOf(error) === "notFound") return undefined;
    throw error;
  }
}

/**
 * Creates the stack's missing networks. Returns the names that were skipped because the daemon has
 * no network API.
 */
export async function createNetworks(
  client: EngineClient,
  stack: string,
  model: ComposeModel,
  { say, warn }: { readonly say: (line: string) => void; readonly warn: (line: string) => void },
): Promise<ReadonlySet<string>> {
  const missing = new Set<string>();
  for (const [name, request] of await networksToCreate(client, stack, model)) {
    try {
      await client.post("/networks/create", request);
      say(`Creating network ${name}`);
    } catch (error) {
      if (!isNetworkApiMissing(error)) throw error;
      missing.add(name);
    }
  }
  if (missing.size > 0) {
    warn(
      `this daemon cannot create networks: skipping ${[...missing].join(", ")}, so services ` +
        "reach each other only by published ports",
    );
  }
  return missing;
}

/** Returns the create requests for the stack's missing networks, by name. */
export async function networksToCreate(
  client: EngineClient,
  stack: string,
  model: ComposeModel,
): Promise<ReadonlyMap<string, object>> {
  const existing = await existingNetworks(client, stack);
  return new Map(
    [...usedNetworks(stack, model)]
      .filter(([name, network]) => !existing.has(name) && !(network && isExternal(network)))
      .map(([name, network]) => [name, networkRequest(stack, name, network)]),
  );
}

/** Maps network IDs to names. A stored spec may contain either. */
export async function networkNames(client: EngineClient): Promise<ReadonlyMap<string, string>> {
  try {
    const [networks, ...predefined] = await Promise.all([
      client.get<NetworkSummary[]>("/networks"),
      // The list omits the swarm's entries for built-in networks.
      ...[...PREDEFINED].map((name) => find(client, name)),
    ]);
    const all = [...networks, ...predefined.filter((network) => network !== undefined)];
    return new Map(all.map(({ Id: id, Name: name }) => [id, name]));
  } catch (error) {
    if (isNetworkApiMissing(error)) return new Map();
    throw error;
  }
}

async function existingNetworks(client: EngineClient, stack: string): Promise<ReadonlySet<string>> {
  try {
    const existing = await listStackObjects<NetworkSummary>(client, "networks", stack);
    return new Set(existing.map(({ Name: name }) => name));
  } catch (error) {
    if (isNetworkApiMissing(error)) return new Set();
    throw error;
  }
}

/** Distinguishes an unknown route from an unknown network. Both return 404. */
export function isNetworkApiMissing(error: unknown): boolean {
  const code = errorCodeOf(error);
  return code === "unimplemented" || (code === "notFound" && reasonOf(error) === "unknownRoute");
}

export function networkRequest(
  stack: string,
  name: string,
  network: ComposeNetwork | undefined,
): object {
  const { driver, driver_opts: options, ipam, labels, reserved = [] } = network ?? {};
  const pools = (ipam?.config ?? []).map(({ subnet, gateway, ip_range: range }) => {
    const own = [...reserved].filter(([, address]) => isInSubnet(address, subnet));
    return {
      ...omitUndefined({ Subnet: subnet, Gateway: gateway, IPRange: range }),
      ...nonEmpty({ AuxiliaryAddresses: Object.fromEntries(own) }),
    };
  });
  const address = {
    ...omitUndefined({ Driver: ipam?.driver }),
    ...nonEmpty({ Config: pools, Options: Object.fromEntries(ipam?.options ?? []) }),
  };
  const Labels = stackLabels(stack, labels);
  return {
    Name: name,
    Driver: driver ?? "overlay",
    ...(hostBridgeOf(Labels) && { Scope: "swarm" }),
    Labels,
    ...nonEmpty({ Options: Object.fromEntries(options ?? []), IPAM: address }),
    ...omitUndefined({
      Internal: network?.internal,
      Attachable: network?.attachable,
      EnableIPv4: network?.enable_ipv4,
      EnableIPv6: network?.enable_ipv6,
    }),
  };
}
