import type { Agent } from "node:http";
import { OperationalError } from "../../../base/errors.ts";
import {
  CLUSTER_HEADER,
  NODE_HEADER,
  readText,
  send,
  transportTo,
} from "../../../rpc/engine-api/http-client.ts";
import type { Node } from "../../engine-api/node.ts";
import type { Info } from "../../engine-api/system.ts";
import type { SshLogin } from "./ssh-login.ts";

const MAX_RESPONSE_BYTES = 64 * 1024 * 1024;
const MANAGERS_PATH = `/nodes?filters=${encodeURIComponent('{"role":["manager"]}')}`;

export interface Identity {
  /** The header `Swarm` of a ping, such as "active/manager" or "locked". */
  readonly state: string;
  /** Empty if the daemon does not know them. */
  readonly clusterId: string;
  readonly nodeId: string;
}

/** Asks a daemon who it is. It sends only reads, without the command's headers. */
export class ManagerProbe {
  readonly #agent: Agent;
  readonly #signal: AbortSignal;

  constructor(login: SshLogin, signal: AbortSignal) {
    this.#agent = login.agent(true);
    this.#signal = signal;
  }

  async identity(): Promise<Identity> {
    const { headers } = await this.#get("/_ping");
    const state = String(headers["swarm"] ?? "");
    const [clusterId, nodeId] = [headers[CLUSTER_HEADER], headers[NODE_HEADER]];
    if (typeof clusterId === "string" && typeof nodeId === "string")
      return { state, clusterId, nodeId };
    // An older daemon reports these only here, and the cluster only while it has a leader.
    const swarm = (await this.#json<Info>("/info"))?.Swarm;
    return { state, clusterId: swarm?.Cluster?.ID ?? "", nodeId: swarm?.NodeID ?? "" };
  }

  /** Returns undefined on any failure, such as the lack of a leader. The filter lags behind a promotion. */
  async nodes(which: "managers" | "all"): Promise<readonly Node[] | undefined> {
    const path = which === "all" ? "/nodes" : MANAGERS_PATH;
    const nodes = await this.#json<Node[]>(path).catch(() => undefined);
    return Array.isArray(nodes) ? nodes : undefined;
  }

  /** Closes the connections, and the login. */
  close(): void {
    this.#agent.destroy();
  }

  async #json<T>(path: string): Promise<T | undefined> {
    const { status, text } = await this.#get(path);
    try {
      return status === 200 ? (JSON.parse(text) as T) : undefined;
    } catch (cause) {
      throw new OperationalError("internal", `The response to ${path} is not JSON`, { cause });
    }
  }

  async #get(path: string) {
    const response = await send(transportTo({ agent: this.#agent }), {
      path,
      headers: { Host: "api.skein.localhost", "User-Agent": "skein" },
      signal: this.#signal,
    });
    const text = await readText(response, MAX_RESPONSE_BYTES);
    return { status: response.statusCode, headers: response.headers, text };
  }
}
