import type { Agent } from "node:http";
import { Duplex, finished } from "node:stream";
import { errorCodeOf } from "../../../base/errors.ts";
import { send, transportTo } from "../../../rpc/engine-api/http-client.ts";
import { TUNNEL_PROTOCOL, Tunnel } from "../../../rpc/engine-api/tunnel.ts";
import type { CliEnvironment } from "../../cli-environment.ts";
import { SshAgent } from "./ssh.ts";

/** A failed login is not repeated sooner: `ufw limit` blocks the sixth connection in 30 s. */
export const RETRY_MS = 7_000;
const POOL_SIZE = 64;

/** The SSH connection of one command. It logs in at the first request, and again after a loss. */
export class SshLogin {
  readonly #newConnection: () => Duplex;
  readonly #onLoss: () => void;
  readonly #clock: CliEnvironment["clock"];
  #carrier: Duplex | undefined;
  /** Resolves with undefined if the daemon has no tunnels. Each connection then needs a login. */
  #tunnel: Promise<Tunnel | undefined> | undefined;
  #retryAtMs = Infinity;

  /** With `onLoss`, a lost login stays lost, so that the caller can check the next one. */
  constructor(
    host: string,
    args: readonly string[],
    { env, clock }: CliEnvironment,
    onLoss?: () => void,
  ) {
    this.#newConnection = () => new SshAgent(host, args, env, false).createConnection();
    this.#clock = clock;
    this.#onLoss = onLoss ?? (() => (this.#tunnel = undefined));
  }

  /** Destroying an agent ends the login. */
  agent(keepAlive: boolean): Agent {
    return loginAgent(keepAlive, this);
  }

  /** Logs in. */
  async hasTunnel(): Promise<boolean> {
    return (await this.#open()) !== undefined;
  }

  async connect(agent: Agent): Promise<Duplex> {
    const tunnel = await this.#open();
    if (!tunnel) {
      return this.#newConnection().once("error", (error) => {
        if (errorCodeOf(error) === "unavailable") this.#onLoss();
      });
    }
    agent.maxSockets = Math.max(agent.maxSockets, POOL_SIZE);
    return tunnel.open();
  }

  close(): void {
    this.#carrier?.destroy();
  }

  #open(): Promise<Tunnel | undefined> {
    if (this.#clock.monotonicMs() >= this.#retryAtMs) this.#tunnel = undefined;
    return (this.#tunnel ??= this.#logIn());
  }

  async #logIn(): Promise<Tunnel | undefined> {
    this.#retryAtMs = Infinity;
    const carrier = (this.#carrier = this.#newConnection());
    const { statusCode } = await send(transportTo({ createConnection: () => carrier }), {
      path: "/_ping",
      headers: { Host: "api.skein.localhost", Connection: "Upgrade", Upgrade: TUNNEL_PROTOCOL },
      isUpgrade: true,
    }).catch((error: unknown) => {
      this.#retryAtMs = this.#clock.monotonicMs() + RETRY_MS;
      throw error;
    });
    if (statusCode === 101) return new Tunnel(carrier.once("close", this.#onLoss));
    carrier.destroy();
    return undefined;
  }
}

/** Returns an HTTP agent that gets its connections from `login`, and closes it when destroyed. */
export function loginAgent(keepAlive: boolean, login: Pick<SshLogin, "connect" | "close">): Agent {
  const agent = new SshAgent("", [], {}, keepAlive);
  const destroy = agent.destroy.bind(agent);
  agent.createConnection = () => deferred(login.connect(agent));
  agent.destroy = () => {
    destroy();
    login.close();
  };
  return agent;
}

/** Returns a connection whose writes wait until `opening` resolves. */
function deferred(opening: Promise<Duplex>): Duplex {
  const whenOpen = (use: (inner: Duplex) => void): void =>
    void opening.then(use, (error: unknown) => outer.destroy(error as Error));
  const outer: Duplex = new Duplex({
    allowHalfOpen: false,
    read: () => whenOpen((inner) => inner.resume()),
    write: (chunk: Buffer, _encoding, done) =>
      whenOpen((inner) => inner.write(chunk, () => done())),
    // `end` never calls back if the stream is destroyed first. The pool would keep a dead connection.
    final: (done) => whenOpen((inner) => finished(inner.end(), { readable: false }, () => done())),
    destroy: (error, done) => {
      whenOpen((inner) => inner.destroy());
      done(error);
    },
  });
  whenOpen((inner) => {
    inner.on("data", (chunk: Buffer) => outer.push(chunk) || inner.pause());
    inner.on("end", () => outer.push(null)).on("error", (error) => outer.destroy(error));
  });
  return outer;
}
