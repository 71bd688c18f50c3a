import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { PORTS, renderCaddyConfig } from "../../../src/proxy/plan/caddy-config.ts";
import { selfSigned } from "../../proxy/certificates/openssl.ts";
import { reservePort } from "../../support/addresses.ts";
import { until } from "../rig/shell.ts";
import { send, type Target } from "./client.ts";

const HOST = "shop.example.org";
const ADDRESS = "127.0.0.1";

/** Caddy with the proxy's configuration on loopback, before four servers in this process. */
export class LocalCaddy {
  /** The paths of the requests that have reached a replica. */
  readonly handled: string[] = [];
  readonly replicas = new Map<number, Server>();
  target: Target = { address: ADDRESS, host: HOST };
  log = "";
  #process: ChildProcess | undefined;

  async start(program: string, directory: string): Promise<void> {
    while (this.replicas.size < 4) this.replicas.set(await reservePort(), this.#createReplica());
    await this.startReplicas();
    const { chain, key } = await selfSigned(directory, `DNS:${HOST}`);
    const upstream = { dnsName: undefined, virtualAddress: "replicas", isDualStack: false };
    const upstreams = [...this.replicas.keys()].map((port) => ({ dial: `${ADDRESS}:${port}` }));
    let config = renderCaddyConfig({
      routes: [{ host: HOST, port: 80, path: "", upstream }],
      certificates: [{ id: "own", hostNames: [HOST], chain, key }],
      thumbprint: undefined,
    }).replaceAll('[{"dial":"replicas:80"}]', JSON.stringify(upstreams));
    for (const fixed of Object.values(PORTS)) {
      const port = await reservePort();
      config = config.replace(new RegExp(`"[\\d.]*:${fixed}"`), `"${ADDRESS}:${port}"`);
      if (fixed === PORTS.https) this.target = { ...this.target, port, ca: chain };
    }
    const child = spawn(program, ["run", "--config", "-"], { env: { HOME: directory } });
    this.#process = child;
    child.stderr.on("data", (chunk) => (this.log += String(chunk)));
    child.stdin.end(config);
    const answers = () => send(this.target).then(Boolean, () => false);
    await until("Caddy answers", async () => child.exitCode !== null || answers());
    if (child.exitCode !== null) throw new Error(this.log);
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
      const { url = "", socket } = request;
      this.handled.push(url);
      if (url.startsWith("/crash")) server.close().closeAllConnections();
      else if (url.startsWith("/cut")) response.write("part", () => socket.destroy());
      else request.pipe(response);
    });
    return server.on("upgrade", (_, socket) => {
      socket.end("HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
    });
  }

  [Symbol.dispose](): void {
    this.#process?.kill("SIGKILL");
    this.stopReplicas();
  }
}
