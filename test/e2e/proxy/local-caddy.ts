import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server, type RequestListener } from "node:http";
import { PORTS, renderCaddyConfig } from "../../../src/features/proxy/core/plan/caddy-config.ts";
import type { ServedRoute, Site } from "../../../src/features/proxy/core/plan/site.ts";
import { selfSigned } from "../../features/proxy/manager/issuance/openssl.ts";
import { reservePort } from "../../support/addresses.ts";
import { run, until } from "../rig/shell.ts";
import { send, type Target } from "./client.ts";
import { canReload, reloadableConfig } from "../../../src/features/proxy/core/plan/caddy-reload.ts";
import { countingConfig } from "../../../src/features/proxy/core/plan/caddy-counting.ts";
import { groupedConfig } from "../../../src/features/proxy/core/plan/caddy-groups.ts";
import { waitingConfig } from "../../../src/features/proxy/core/waits/caddy-waiting.ts";

const HOST = "shop.example.org";
const ADDRESS = "127.0.0.1";

/** Routes default to the one name and its replicas. */
export type LocalSite = Partial<Omit<Site, "routes">> & {
  readonly routes?: readonly Partial<ServedRoute>[];
};

/** Names before and after the usual one, enough to put its routes into a group. */
export const OTHER_SITES = Array.from({ length: 40 }, (_, index) => ({
  host: `${index % 2 === 0 ? "a" : "z"}${index}.example.org`,
}));

/** Caddy with the proxy's configuration on loopback, before four servers in this process. */
export class LocalCaddy {
  /** The paths of the requests that have reached a replica. */
  readonly handled: string[] = [];
  readonly replicas = new Map<number, Server>();
  target: Target = { address: ADDRESS, host: HOST };
  plainTarget = this.target;
  log = "";
  /** Set it before the start to count requests, as a node does. */
  tallyPath: string | undefined;
  /** Set it before the start to let requests wait. It stands for the container's tmpfs. */
  waitDirectory: string | undefined;
  /** Clear it before the start to keep the routes of many sites in one list. */
  isGrouped = true;
  /** Replaces the replicas' usual answers. */
  respond: RequestListener | undefined;
  #process: ChildProcess | undefined;

  async start(program: string, directory: string, site: LocalSite = {}): Promise<void> {
    while (this.replicas.size < 4) this.replicas.set(await reservePort(), this.#createReplica());
    await this.startReplicas();
    const { chain, key } = await selfSigned(directory, `DNS:${HOST},DNS:*.example.org`);
    const upstream = { dnsName: undefined, virtualAddress: "replicas", isDualStack: false };
    const upstreams = [...this.replicas.keys()].map((port) => ({ dial: `${ADDRESS}:${port}` }));
    let config = renderCaddyConfig({
      hasHeaderRules: true,
      ...site,
      routes: (site.routes ?? [{}]).map((each) => ({
        host: HOST,
        port: 80,
        path: "",
        upstream,
        ...each,
      })),
      certificates: [{ id: "own", hostNames: [HOST], chain, key }, ...(site.certificates ?? [])],
      thumbprint: site.thumbprint,
    }).replaceAll('[{"dial":"replicas:80"}]', JSON.stringify(upstreams));
    const own = { http: 1, https: 2 };
    if (this.waitDirectory !== undefined) config = waitingConfig(config, this.waitDirectory);
    if (this.tallyPath !== undefined) config = countingConfig(config, this.tallyPath);
    if (this.isGrouped) config = groupedConfig(config);
    if (canReload(await run([program, "version"]))) config = reloadableConfig(config, own);
    for (const fixed of [...Object.values(PORTS), ...Object.values(own)]) {
      const port = await reservePort();
      config = config.replace(new RegExp(`"[\\d.]*:${fixed}"`), `"${ADDRESS}:${port}"`);
      config = config.replace(`_port":${fixed},`, `_port":${port},`);
      if (fixed === PORTS.http) this.plainTarget = { ...this.plainTarget, port };
      if (fixed === PORTS.https) this.target = { ...this.target, port, ca: chain };
    }
    const child = spawn(program, ["run", "--config", "-"], {
      env: { HOME: directory, GOGC: "200" },
    });
    this.#process = child;
    child.stderr.on("data", (chunk) => (this.log += String(chunk)));
    child.stdin.end(config);
    const answers = () =>
      Promise.all([this.target, this.plainTarget].map(send)).then(Boolean, () => false);
    await until("Caddy answers", async () => child.exitCode !== null || answers());
    if (child.exitCode !== null) throw new Error(this.log);
  }

  get pid(): number {
    return this.#process!.pid!;
  }

  async startReplicas(): Promise<void> {
    for (const [port, server] of this.replicas) {
      if (!server.listening) await once(server.listen(port, ADDRESS), "listening");
    }
  }

  stopReplicas(): void {
    for (const server of this.replicas.values()) server.close().closeAllConnections();
  }

  #createReplica(): Server {
    const server = createServer((request, response) => {
      const { url = "", socket, headers } = request;
      this.handled.push(url);
      if (this.respond) this.respond(request, response);
      else if (url.startsWith("/crash")) server.close().closeAllConnections();
      else if (url.startsWith("/cut")) response.write("part", () => socket.destroy());
      else if (url === "/events")
        response.setHeader("content-type", "text/event-stream").flushHeaders();
      else if (url.includes("echo")) {
        response.writeHead(200, { "content-type": "application/json", "x-token": "SAMPLE" });
        response.end(JSON.stringify({ url, headers, task: String(socket.localPort) }));
      } else request.pipe(response);
    });
    return server.on("upgrade", (_, socket) => {
      socket.end(
        "HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: x\r\n\r\n",
      );
    });
  }

  [Symbol.dispose](): void {
    this.#process?.kill("SIGKILL");
    this.stopReplicas();
  }
}
