import type { IncomingMessage, ServerResponse } from "node:http";
import { splitVersion } from "../../rpc/engine-api/version.ts";
import type { EngineTransport } from "../engine/engine-transport.ts";
import {
  forwardChanged,
  forwardRequest,
  forwardResponse,
  passThrough,
} from "../engine/pass-through.ts";
import { parseFilters, valuesOf } from "../http/filters.ts";
import { LocalNetworks, type LocalNetwork } from "./local-networks.ts";
import { containersForClient, taskFilterOf } from "./container-views.ts";

const LIST_OR_INSPECT = /^\/containers\/(?:[^?]+\/)?json(?:\?|$)/;
const LIST = /^(\/containers\/json\?)(.*network.*)$/;
const CONNECT = /^(\/networks\/)([^/?]+)(\/(?:dis)?connect(?:\?.*)?)$/;
/** Cannot match inside a JSON string, where quotes are escaped. */
const NETWORK_ID = /(?<="Network(?:ID|Mode)":\s?")[0-9a-f]+(?=")/g;

/**
 * Translates network ids in container requests and responses. Clients know a swarm network by its
 * cluster-wide id, but the engine only knows the id of the local network that backs it.
 */
export class ContainerNetworkIds {
  readonly #engine: EngineTransport;
  readonly #local: LocalNetworks;
  /** By engine id. Cached because monitoring tools inspect every container once a second. */
  #clientIds: ReadonlyMap<string, string> = new Map();

  constructor(engine: EngineTransport) {
    this.#engine = engine;
    this.#local = new LocalNetworks(engine);
  }

  /** Like `passThrough`, with ids translated in both directions. `edit` changes a list or an inspection. */
  async pass(
    incoming: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
    edit?: (json: string) => string,
  ): Promise<void> {
    const { prefix, rest } = splitVersion(incoming.url ?? "/");
    if (![LIST_OR_INSPECT, CONNECT].some((route) => route.test(rest))) {
      return passThrough(this.#engine, incoming, response, signal);
    }
    const url = prefix + (await this.#urlForEngine(taskFilterOf(rest)?.url ?? rest, signal));
    const upstream = await forwardRequest(this.#engine, incoming, signal, { url });
    await this.forward(incoming, upstream, response, signal, edit);
  }

  /** Translates the `network` filter of container lists, and the path of connect and disconnect. */
  async #urlForEngine(url: string, signal: AbortSignal): Promise<string> {
    const [connect, list] = [CONNECT.exec(url), LIST.exec(url)];
    if (!connect && !list) return url;
    const networks = await this.#local.list("/networks", signal);
    const [, prefix = "", value = "", suffix = ""] = connect ?? list ?? [];
    if (connect) return prefix + engineReference(networks, value) + suffix;
    const query = new URLSearchParams(value);
    const filters = parseFilters(query.get("filters") ?? "");
    const network = valuesOf(filters, "network").map((each) => engineReference(networks, each));
    if (network.length === 0) return url;
    query.set("filters", JSON.stringify({ ...Object.fromEntries(filters), network }));
    return prefix + query.toString();
  }

  /** Sends the engine's response to the client. */
  async forward(
    { method, url = "" }: IncomingMessage,
    upstream: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
    edit = (json: string): string => json,
  ): Promise<void> {
    if (
      method !== "GET" ||
      upstream.statusCode !== 200 ||
      !LIST_OR_INSPECT.test(splitVersion(url).rest)
    ) {
      return forwardResponse(upstream, response, signal);
    }
    await forwardChanged(this.#engine, upstream, response, (text) =>
      this.#translate(containersForClient(url, edit(text)), signal),
    );
  }

  async #translate(json: string, signal: AbortSignal): Promise<string> {
    if (json.match(NETWORK_ID)?.some((id) => !this.#clientIds.has(id)) === true) {
      const networks = await this.#local.list("/networks", signal);
      this.#clientIds = new Map(networks.map(({ id, carries }) => [id, carries ?? id]));
    }
    return json.replace(NETWORK_ID, (id) => this.#clientIds.get(id) ?? id);
  }
}

/** Maps a swarm network's id or unique id prefix to the engine's id. Names take precedence. */
function engineReference(networks: readonly LocalNetwork[], reference: string): string {
  if (reference === "" || networks.some(({ name }) => name === reference)) return reference;
  const [only, ...others] = networks.filter(({ id, carries = id }) =>
    carries.startsWith(reference),
  );
  return only && others.length === 0 ? only.id : reference;
}
