import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REASON_HEADER, type Reason } from "../../src/base/errors.ts";
import type { Node } from "../../src/cli/engine-api/node.ts";
import type { Service } from "../../src/cli/engine-api/service.ts";
import type { Swarm } from "../../src/cli/engine-api/swarm.ts";
import type { Info } from "../../src/cli/engine-api/system.ts";
import type { Task } from "../../src/cli/engine-api/task.ts";

/** A received request. `path` excludes the API version. */
export interface ReceivedRequest {
  readonly method: string;
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: unknown;
  readonly version: string | undefined;
  readonly registryAuth: string | undefined;
}

/** A canned response. The status defaults to 200. */
export type FakeResponse =
  | { readonly json: unknown; readonly status?: number }
  | { readonly status: number; readonly message: string; readonly reason?: Reason }
  | { readonly text: string; readonly status?: number }
  /** Leaves the request hanging. */
  | { readonly silent: true };

/** Responses keyed by "METHOD /path". A function computes the response for each request. */
export type Routes = Readonly<
  Record<string, FakeResponse | ((request: ReceivedRequest) => FakeResponse)>
>;

/** Fake Docker Engine API on a Unix socket. Replays responses recorded from real engines. */
export class RecordedDaemon implements AsyncDisposable {
  readonly requests: ReceivedRequest[] = [];
  readonly host: string;
  /** Called for each request before it is answered. */
  onRequest: () => void = () => undefined;
  readonly #folder = mkdtempSync(join(tmpdir(), "skein-cli-"));
  readonly #server: Server;

  constructor(routes: Routes, apiVersion = "1.51") {
    this.#server = createServer((incoming, outgoing) => {
      void readText(incoming).then((text) => {
        const request = requestOf(incoming, text);
        if (request.path !== "/_ping") {
          this.requests.push(request);
          this.onRequest();
        }
        const response = responseTo(routes, request);
        if (response === undefined) return;
        outgoing.writeHead(response.status, {
          "Content-Type": "application/json",
          "Api-Version": apiVersion,
          ...(response.reason && { [REASON_HEADER]: response.reason }),
        });
        outgoing.end(request.method === "HEAD" ? undefined : response.text);
      });
    });
    this.host = `unix://${join(this.#folder, "daemon.sock")}`;
  }

  async listen(): Promise<this> {
    await new Promise<void>((resolve) => {
      // A scene that fails while it opens must not keep its worker alive.
      this.#server.listen(this.host.slice("unix://".length), resolve).unref();
    });
    return this;
  }

  /** Received requests in order, formatted as "GET /nodes". */
  get calls(): readonly string[] {
    return this.requests.map(({ method, path }) => `${method} ${path}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
    rmSync(this.#folder, { recursive: true });
  }
}

interface Recordings {
  readonly info: Info;
  readonly nodes: readonly [Node];
  readonly services: readonly Service[];
  readonly swarm: Swarm;
  readonly tasks: readonly Task[];
}

/** Loads a response recorded from Docker Engine 20.10 (API 1.41). */
export function recorded<Name extends keyof Recordings>(name: Name): Recordings[Name] {
  return JSON.parse(readFileSync(`test/fixtures/api/${name}.json`, "utf8")) as Recordings[Name];
}

async function readText(incoming: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of incoming as AsyncIterable<Buffer>) chunks.push(chunk);
  return Buffer.concat(chunks).toString("utf8");
}

function requestOf(incoming: IncomingMessage, text: string): ReceivedRequest {
  const url = new URL(incoming.url ?? "/", "http://daemon");
  const [, version, path = url.pathname] = /^\/v(\d+\.\d+)(\/.*)$/.exec(url.pathname) ?? [];
  return {
    method: incoming.method ?? "",
    path: decodeURIComponent(path),
    query: Object.fromEntries(url.searchParams),
    body: text === "" ? undefined : (JSON.parse(text) as unknown),
    version,
    registryAuth: incoming.headers["x-registry-auth"]?.toString(),
  };
}

function responseTo(
  routes: Routes,
  request: ReceivedRequest,
): { status: number; text: string; reason?: Reason | undefined } | undefined {
  if (request.path === "/_ping") return { status: 200, text: "OK" };
  const route = routes[`${request.method} ${request.path}`];
  if (route === undefined) return { status: 404, text: '{"message":"page not found"}\n' };
  const response = typeof route === "function" ? route(request) : route;
  if ("silent" in response) return undefined;
  if ("text" in response) return { status: response.status ?? 200, text: response.text };
  const body = "message" in response ? { message: response.message } : response.json;
  return {
    status: response.status ?? 200,
    text: body === undefined ? "" : `${JSON.stringify(body)}\n`,
    reason: "message" in response ? response.reason : undefined,
  };
}
