import { shortened } from "../../base/text.ts";
import { ApiError, badRequest } from "../api-error.ts";
import type { NetworkCreateRequest } from "../json/network-resource-json.ts";
import { networkOf, type LocalNetworks } from "./local-networks.ts";

// Clients match on the start of these messages, which follows Docker's.

const BUILT_IN_DRIVERS = new Set(["", "overlay", "bridge", "macvlan", "ipvlan", "host", "null"]);

export async function checkSwarmNetwork(
  options: NetworkCreateRequest,
  local: LocalNetworks | undefined,
  signal: AbortSignal,
): Promise<void> {
  if ((await local?.idsByName(signal))?.has(options.name)) refuseName(options);
  await refuseGlobalPlugin(options, local, signal).catch((error: unknown) => {
    // The plugin may be installed only on the nodes that run the tasks.
    if (!(error instanceof ApiError && error.status === 404)) throw error;
  });
}

export function refuseName({ name }: NetworkCreateRequest): never {
  throw new ApiError(409, `network with name ${name} already exists`, { reason: "networkExists" });
}

/** Throws 404 if the engine does not have the plugin. */
export async function refuseGlobalPlugin(
  { driver, configOnly }: NetworkCreateRequest,
  local: LocalNetworks | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (BUILT_IN_DRIVERS.has(driver) || configOnly || !local?.isInSwarm) return;
  checkDriverName(driver);
  if (!(await isGlobal(driver, local, signal))) return;
  badRequest(
    `plugin ${driver} of type NetworkDriver is not supported in swarm mode: it has global scope; use --driver overlay or a driver of local scope`,
  );
}

/**
 * No route returns a plugin's scope, so this requests an ingress network of local scope. Docker
 * rejects that before it creates anything, with a different text for each scope.
 */
async function isGlobal(
  Driver: string,
  local: LocalNetworks,
  signal: AbortSignal,
): Promise<boolean> {
  const probe = { Name: "skein-scope-probe", Driver, Scope: "local", Ingress: true };
  try {
    const { id } = networkOf(
      (await local.request("POST", "/networks/create", signal, probe)).value,
    );
    const { value } = await local.request("GET", `/networks/${id}`, signal);
    await local.request("DELETE", `/networks/${id}`, signal);
    return networkOf(value).json["Scope"] === "global";
  } catch (error) {
    if (!(error instanceof ApiError) || error.status === 404) throw error;
    return error.message.includes("cannot downgrade network scope");
  }
}

/** Fails early: the engine would search for the plugin for 15 s. */
export function checkDriverName(name: string): void {
  if (name === "" || PLUGIN_NAME.test(name)) return;
  throw new ApiError(404, `plugin ${JSON.stringify(shortened(name, 100))} not found`);
}

/** An image reference, or the name of a file that describes a plugin. */
const PLUGIN_NAME = /^[a-z0-9](?:[\w.:/@-]{0,253}\w)?$/i;
