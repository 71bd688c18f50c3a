import type { IncomingMessage, ServerResponse } from "node:http";
import { stringifyJson } from "../../src/base/json.ts";
import type { Network } from "../../src/model/generated/types.ts";
import { splitVersion } from "../../src/rpc/engine-api/version.ts";
import type { Clock } from "../../src/system/clock.ts";
import { ApiError } from "../../src/api/api-error.ts";
import { CONTAINERS } from "../../src/api/http/body-limits.ts";
import type { ControlCall } from "../../src/api/control-client.ts";
import { findNetwork } from "../../src/api/networks/find-network.ts";
import { readBody } from "../../src/api/http/request-body.ts";
import type { LocalEngine } from "../../src/api/engine/local-engine.ts";
import { LocalNetworks, type TaskSource } from "../../src/api/networks/local-networks.ts";
import { referencedNetworks, jsonIn } from "../../src/api/networks/networked-container.ts";
import { forwardResponse, forwardRequest } from "../../src/api/engine/pass-through.ts";
import { waitUntilAttached } from "../../src/api/networks/await-attachment.ts";
import { withClusterNetworks } from "./cluster-networks.ts";

export interface NetworkedContainersDeps {
  readonly engine: LocalEngine;
  readonly control: ControlCall;
  readonly clock: Clock;
  readonly node?: TaskSource;
}

const CREATE = /^\/containers\/create$/;
const START = /^(\/containers\/[^/]+)\/start$/;
/**
 * Attaches containers through the label `skein.network`, for a `NodeControl` without `attachments`.
 * Rewrites create requests, and delays start responses until the container is attached.
 */
export class NetworkedContainers {
  readonly #deps: NetworkedContainersDeps;
  readonly #local: LocalNetworks;

  constructor(deps: NetworkedContainersDeps) {
    this.#deps = deps;
    this.#local = new LocalNetworks(deps.engine, deps.node);
  }

  /**
   * Handles container create and start. Returns false for other requests, without reading the body.
   */
  async pass(
    path: string,
    incoming: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (incoming.method !== "POST") return false;
    const { prefix, rest } = splitVersion(path);
    const [, container] = START.exec(rest) ?? [];
    if (container === undefined && !CREATE.test(rest)) return false;
    const { engine } = this.#deps;
    const body = container === undefined ? await this.#createBody(incoming, signal) : undefined;
    const upstream = await forwardRequest(engine, incoming, signal, body && { body });
    if (container !== undefined && upstream.statusCode === 204)
      await this.waitUntilAttached(prefix + container, signal);
    await forwardResponse(upstream, response, signal);
    return true;
  }

  /** Returns the body to forward: byte-identical unless it names a swarm network. */
  async #createBody(incoming: IncomingMessage, signal: AbortSignal): Promise<Buffer> {
    const bytes = await readBody(incoming, CONTAINERS.bytes);
    const body = jsonIn(bytes);
    const networks = new Map<string, Network>();
    for (const reference of referencedNetworks(body)) {
      const network = await this.#findClusterNetwork(reference, signal);
      if (network) networks.set(reference, network);
    }
    if (networks.size === 0) return bytes;
    return Buffer.from(stringifyJson(withClusterNetworks(body, networks)));
  }

  /** Returns undefined for local and unknown networks, which the engine handles. */
  async #findClusterNetwork(reference: string, signal: AbortSignal): Promise<Network | undefined> {
    try {
      return (await findNetwork(this.#deps.control, this.#local, reference, signal)).swarm;
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 404)) throw error;
      return undefined;
    }
  }

  waitUntilAttached(container: string, signal: AbortSignal): Promise<void> {
    return waitUntilAttached(this.#deps, container, signal);
  }
}
