import crypto from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, createServer, type Server } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import { join } from "node:path";
import { ApiServer } from "../../../src/api/server.ts";
import { OperationalError } from "../../../src/base/errors.ts";
import { NEWEST, splitVersion } from "../../../src/rpc/engine-api/version.ts";
import { newId } from "../../../src/system/entropy.ts";
import type { Log } from "../../../src/system/log.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { SoloNode } from "../../api/support/solo-node.ts";
import { withFeatures } from "../../api/support/with-features.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { SimSocket, serverAt } from "./sockets.ts";

/** The manager that commands connect to. A project's absolute paths are on this host. */
export const API_HOST = "m1";
const ENGINE_PATH = "/simulated/engine.sock";
/** By the first segment of the path. */
const ENGINE_RESPONSES: Readonly<Record<string, object>> = {
  _ping: {},
  info: {},
  containers: [],
  networks: [],
  images: { Config: {} },
  distribution: { Descriptor: { digest: `sha256:${"a".repeat(64)}` } },
};

/**
 * The real HTTP API of a simulated manager, on the virtual clock. While it is open, HTTP agents get
 * simulated sockets, and the host name and UUIDs, which a project's lock stores, are reproducible.
 */
export class SimApi implements AsyncDisposable {
  /** Receives the client's end of each new connection. */
  onConnect: (socket: SimSocket) => void = () => undefined;
  readonly #cluster: SimCluster;
  readonly #cleanups: (() => unknown)[] = [];

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  async open(): Promise<void> {
    const { sim } = this.#cluster;
    const { clock, entropy } = sim.process("api");
    // Other lines contain the socket's random path, which would change the fingerprint.
    const log: Log = {
      ...SILENT_LOG,
      error: (message, fields) => sim.fail(fields?.error ?? new Error(message)),
    };
    const node = this.#attach(new SoloNode({ clock, entropy, log }));
    const folder = mkdtempSync(join(os.tmpdir(), "skein-api-"));
    this.#cleanups.push(() => rmSync(folder, { recursive: true }));
    const socket = join(folder, "api.sock");
    const api = await ApiServer.open(withFeatures({ clock, entropy, log, node }), [
      `unix://${socket}`,
    ]);
    this.#cleanups.push(() => api.close());
    const server = await serverAt(socket);
    const engine = engineServer();
    this.#replace(Agent.prototype, "createConnection", ({ path }: { readonly path: string }) =>
      this.#connect(path === ENGINE_PATH ? engine : server, path),
    );
    this.#replace(crypto, "randomUUID", () => newId(entropy));
    this.#replace(os, "hostname", () => "laptop");
    syncBuiltinESMExports();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const cleanup of this.#cleanups.toReversed()) await cleanup();
    syncBuiltinESMExports();
  }

  #attach(node: SoloNode): SoloNode {
    const cluster = this.#cluster;
    const machine = cluster.machine(API_HOST);
    const status = { ...node.status(), nodeId: cluster.nodeIdOf(machine), controlAvailable: true };
    node.socket = ENGINE_PATH;
    node.status = () => ({ ...status, localState: "active" });
    node.control = () => {
      const manager = cluster.managerOf(machine);
      if (!manager) throw new OperationalError("unavailable", "The manager does not run");
      return manager.control();
    };
    return node;
  }

  /** A connection ends with the manager's daemon. */
  #connect(server: Server, path: string): SimSocket {
    const socket = new SimSocket(this.#cluster.sim);
    const stopWatching = this.#cluster.machine(API_HOST).process?.onState((state) => {
      if (state === "dead") socket.peer.destroy();
    });
    if (stopWatching) server.emit("connection", socket.peer.once("close", stopWatching));
    else socket.peer.destroy();
    if (path !== ENGINE_PATH) this.onConnect(socket);
    return socket;
  }

  #replace(target: object, key: string, value: unknown): void {
    const original: unknown = Reflect.get(target, key);
    Reflect.set(target, key, value);
    this.#cleanups.push(() => Reflect.set(target, key, original));
  }
}

/** Docker on a host without containers of its own, whose registry has every image. */
function engineServer(): Server {
  return createServer(({ url = "" }, response) => {
    const body = ENGINE_RESPONSES[splitVersion(url).rest.split(/[/?]/)[1] ?? ""];
    response.writeHead(body ? 200 : 404, { "Api-Version": NEWEST });
    response.end(JSON.stringify(body ?? { message: "not found" }));
  });
}
