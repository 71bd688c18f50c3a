import { ApiError } from "../api-error.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import { callEngine, type EngineResponse } from "../engine/call-engine.ts";

/** Marks an engine network that backs a swarm network. The value is the swarm network's id. */
const SWARM_NETWORK_LABEL = "io.skein.network";

export interface LocalNetwork {
  readonly id: string;
  readonly name: string;
  /** Id of the swarm network that this network backs, if any. */
  readonly carries: string | undefined;
  readonly json: Readonly<Record<string, unknown>>;
}

/** Networks of this node's engine. Hides those of any Docker swarm that the engine belongs to. */
export class LocalNetworks {
  readonly #engine: LocalEngine;

  constructor(engine: LocalEngine) {
    this.#engine = engine;
  }

  /** Returns an empty list if the engine is unreachable. */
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
  const json = (typeof value === "object" ? value : {}) as Readonly<Record<string, unknown>>;
  const labels = (json["Labels"] ?? {}) as Readonly<Record<string, unknown>>;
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
