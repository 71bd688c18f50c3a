import { ApiError } from "../api-error.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import { callEngine, type EngineResponse } from "../engine/call-engine.ts";

/** On networks by which the engine carries one of the cluster's; its value is that one's id. */
const SWARM_NETWORK_LABEL = "io.skein.network";

/** A network of the engine's, in its own words. */
export interface LocalNetwork {
  readonly id: string;
  readonly name: string;
  /** The cluster's id, where this is how the engine carries one of the cluster's networks. */
  readonly carries: string | undefined;
  readonly json: Readonly<Record<string, unknown>>;
}

/** The networks that a node's engine has by itself. Those of another swarm it may be in are not shown. */
export class LocalNetworks {
  readonly #engine: LocalEngine;

  constructor(engine: LocalEngine) {
    this.#engine = engine;
  }

  /** What the engine lists, asked with this path and query; nothing while it does not answer. */
  async list(url: string, signal: AbortSignal): Promise<readonly LocalNetwork[]> {
    try {
      const { value } = await this.request("GET", url, signal);
      const networks: readonly unknown[] = Array.isArray(value) ? value : [];
      return networks.map(networkOf).filter(({ json }) => json["Scope"] !== "swarm");
    } catch (error) {
      if (error instanceof ApiError && error.status === 503) return [];
      throw error;
    }
  }

  request(
    method: string,
    url: string,
    signal: AbortSignal,
    body?: unknown,
  ): Promise<EngineResponse> {
    return callEngine(this.#engine, { method, url, signal, body });
  }
}

export function networkOf(value: unknown): LocalNetwork {
  const json = (typeof value === "object" ? value : {}) as Readonly<Record<string, unknown>>; // JSON.
  const labels = (json["Labels"] ?? {}) as Readonly<Record<string, unknown>>; // Texts by names.
  const carries = labels[SWARM_NETWORK_LABEL];
  return {
    id: textOf(json["Id"]),
    name: textOf(json["Name"]),
    carries: carries === undefined ? undefined : textOf(carries),
    json,
  };
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}
