import { mkdtempSync, rmSync } from "node:fs";
import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TokenAccess } from "../../../src/api/access/token-access.ts";
import { ApiServer } from "../../../src/api/server.ts";
import { Prng } from "../../../src/base/prng.ts";
import type { Clock } from "../../../src/system/clock.ts";
import type { Log } from "../../../src/system/log.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SimEntropy } from "../../simulator/entropy.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { checkedRoutes } from "./checked-routes.ts";
import { SoloNode } from "./solo-node.ts";
import { withFeatures } from "./with-features.ts";

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  readonly json: () => unknown;
}

export interface HttpRequest {
  readonly method?: string;
  readonly path: string;
  /** Strings are sent verbatim, other values as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * Real HTTP server on a Unix socket, backed by a single-node cluster. Traffic is validated against
 * the OpenAPI document.
 */
export class ApiScene implements AsyncDisposable {
  readonly node: SoloNode;
  readonly #folder: string;
  readonly #server: ApiServer;

  private constructor(node: SoloNode, folder: string, server: ApiServer) {
    this.node = node;
    this.#folder = folder;
    this.#server = server;
  }

  static async open(
    engineSocket?: string,
    log: Log = SILENT_LOG,
    prepare?: (node: SoloNode) => void,
    listenerOptions = "",
    clock: Clock = realClock,
    tokenListener?: { readonly tokens: TokenAccess; readonly host: string },
  ): Promise<ApiScene> {
    const folder = mkdtempSync(join(tmpdir(), "skein-api-"));
    const deps = {
      clock,
      entropy: new SimEntropy(new Prng(1)),
      log,
    };
    const node = new SoloNode(deps);
    node.socket = engineSocket;
    prepare?.(node);
    const hosts = [`unix://${folder}/daemon.sock${listenerOptions}`];
    if (tokenListener) hosts.push(`${tokenListener.host},auth=token`);
    const server = await ApiServer.open(
      withFeatures({ ...deps, node, ...(tokenListener && { tokens: tokenListener.tokens }) }),
      hosts,
      undefined,
      checkedRoutes,
    );
    return new ApiScene(node, folder, server);
  }

  /** Opens a scene and initializes a swarm. */
  static async managing(engineSocket?: string): Promise<ApiScene> {
    const scene = await ApiScene.open(engineSocket);
    await scene.post("/swarm/init", { ListenAddr: "0.0.0.0:2377" });
    return scene;
  }

  get socket(): string {
    return join(this.#folder, "daemon.sock");
  }

  get(path: string): Promise<HttpResponse> {
    return this.request({ path });
  }

  post(path: string, body: unknown = {}): Promise<HttpResponse> {
    return this.request({ method: "POST", path, body });
  }

  request({ method = "GET", path, body, headers = {} }: HttpRequest): Promise<HttpResponse> {
    const payload =
      body === undefined ? undefined : typeof body === "string" ? body : JSON.stringify(body);
    return new Promise((resolve, reject) => {
      const call = request(
        {
          socketPath: this.socket,
          method,
          path,
          headers: {
            ...(payload !== undefined && { "Content-Type": "application/json" }),
            ...headers,
          },
        },
        (response) => {
          let text = "";
          response.setEncoding("utf8").on("data", (part: string) => (text += part));
          const answer = (): void =>
            resolve({
              status: response.statusCode ?? 0,
              headers: response.headers,
              text,
              json: () => JSON.parse(text) as unknown,
            });
          // A long request body may still be in flight; closing the server now would reset the
          // socket.
          response.on("end", () => call.once("close", answer));
          response.on("error", reject);
        },
      );
      call.on("error", reject);
      call.end(payload);
    });
  }

  close(): Promise<void> {
    return this.#server.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Opens a stream. Returns the response and a promise for its end. */
export async function openStream(
  socketPath: string,
  path: string,
): Promise<{ readonly response: IncomingMessage; readonly ended: Promise<unknown> }> {
  const call = request({ socketPath, path });
  call.on("error", () => undefined); // A reset is expected; "close" follows.
  const pending = once(call, "response");
  call.end();
  const [response] = (await pending) as [IncomingMessage];
  response.resume();
  return { response, ended: once(response, "close") };
}
