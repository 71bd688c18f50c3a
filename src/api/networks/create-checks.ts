import { ApiError, badRequest } from "../api-error.ts";
import type { NetworkCreateRequest } from "../json/network-resource-json.ts";
import { networkOf, type LocalNetworks } from "./local-networks.ts";

// Clients match on the start of these messages, which follows Docker's.

const LOCAL_DRIVERS = new Set(["", "bridge", "macvlan", "ipvlan", "host", "null"]);

export async function checkSwarmNetwork(
  options: NetworkCreateRequest,
  local: LocalNetworks | undefined,
  signal: AbortSignal,
): Promise<void> {
  if ((await local?.idsByName(signal))?.has(options.name)) refuseName(options);
}

export function refuseName({ name }: NetworkCreateRequest): never {
  throw new ApiError(409, `network with name ${name} already exists`, { reason: "networkExists" });
}

/** The engine reveals a plugin's scope only in the networks that it has created with it. */
export async function undoIfGlobal(
  { driver }: NetworkCreateRequest,
  id: string,
  local: LocalNetworks,
  signal: AbortSignal,
): Promise<void> {
  if (LOCAL_DRIVERS.has(driver)) return;
  const { value } = await local.request("GET", `/networks/${id}`, signal);
  if (networkOf(value).json["Scope"] !== "global") return;
  await local.request("DELETE", `/networks/${id}`, signal);
  badRequest(
    `plugin ${driver} of type NetworkDriver is not supported in swarm mode: it has global scope; use --driver overlay or a driver of local scope`,
  );
}
