import type { Duplex } from "node:stream";
import { must } from "../../base/assert.ts";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { joinHostPort } from "../../base/notation/host-port.ts";
import { childController } from "../../system/async/deadline.ts";
import type { CliEnvironment } from "../cli-environment.ts";
import { connectPinned, noAnswer, type Endpoint } from "./pinned-tls.ts";
import { chooseManager } from "./remote/choose-manager.ts";
import { send, transportTo } from "../../rpc/engine-api/http-client.ts";

/** The time for which only the first manager is tried. */
const HEAD_START_MS = 1_000;
const PING_TIMEOUT_MS = 10_000;
/** Interval of pings during a command. A host that loses its power closes no connection. */
const PING_INTERVAL_MS = 3_000;

export interface TokenManagersDeps extends Pick<CliEnvironment, "clock" | "interrupt"> {
  readonly endpoints: readonly Endpoint[];
  readonly token: string;
  readonly rootDigest: string;
}

/** The progress of a ping, in the terms of `chooseManager`. */
interface Ping {
  readonly endpoint: Endpoint;
  identity: object | undefined;
  view: object | undefined;
  isFinished: boolean;
  failure?: string;
}

interface Choice {
  readonly endpoint: Endpoint;
  /** Ends the connections to this manager. */
  readonly connections: AbortController;
}

/**
 * Supplies one command's connections to any of several managers. A request that was sent on a lost
 * connection fails, and is not sent again from here.
 */
export class TokenManagers {
  readonly #deps: TokenManagersDeps;
  readonly #pings: AbortController;
  #choice: Promise<Choice> | undefined;

  constructor(deps: TokenManagersDeps) {
    this.#deps = deps;
    this.#pings = childController(deps.interrupt).controller;
  }

  async connect(): Promise<Duplex> {
    const { endpoints, rootDigest, clock, interrupt } = this.#deps;
    const [only] = endpoints;
    if (only && endpoints.length === 1) return connectPinned(only, rootDigest, clock, interrupt);
    const open = ({ endpoint, connections }: Choice): Promise<Duplex> =>
      connectPinned(endpoint, rootDigest, clock, connections.signal);
    const choice = this.#chosen();
    return open(await choice).catch(async () => {
      this.#forget(choice);
      return open(await this.#chosen());
    });
  }

  close(): void {
    this.#pings.abort();
  }

  #chosen(): Promise<Choice> {
    if (this.#choice) return this.#choice;
    const choice = (this.#choice = this.#choose());
    const forget = (): void => this.#forget(choice);
    void choice.then((chosen) => this.#watch(chosen)).then(forget, forget);
    return choice;
  }

  #forget(choice: Promise<Choice>): void {
    if (this.#choice === choice) this.#choice = undefined;
  }

  async #choose(): Promise<Choice> {
    const { endpoints, clock, interrupt } = this.#deps;
    const { controller: race, release } = childController(this.#pings.signal);
    const pings = new Map(endpoints.map((each) => [textOf(each), newPing(each)]));
    const chosen = await chooseManager({
      clock,
      signal: race.signal,
      hosts: [...pings.keys()],
      headStartMs: HEAD_START_MS,
      start: (host, onChange) => {
        const ping = must(pings.get(host), "ping of a listed host");
        void this.#ping(ping, race.signal).then(onChange);
        return ping;
      },
    });
    race.abort();
    release();
    if (chosen)
      return { endpoint: chosen.endpoint, connections: childController(interrupt).controller };
    const lines = [...pings.values()].flatMap(({ failure }) => failure ?? []);
    const text = ["None of the managers can be used:", ...lines].join("\n");
    throw new OperationalError("unavailable", text, { reason: "unreachable" });
  }

  /** Resolves when the manager has lost its leader or stops answering. */
  async #watch({ endpoint, connections }: Choice): Promise<void> {
    const { signal } = this.#pings;
    for (;;) {
      await this.#deps.clock.sleep(PING_INTERVAL_MS, signal);
      const ping = newPing(endpoint);
      if (!signal.aborted) await this.#ping(ping, signal);
      if (ping.view) continue;
      // A manager without a leader answers or ends its requests itself.
      if (!ping.identity && !signal.aborted) connections.abort();
      return;
    }
  }

  /** Any status but 503 shows a leader. A refused token gets its error with the command's own request. */
  async #ping(ping: Ping, parent: AbortSignal): Promise<void> {
    const { token, rootDigest, clock } = this.#deps;
    const { controller, release } = childController(parent);
    const { signal } = controller;
    const cancelTimeout = clock.after(PING_TIMEOUT_MS, () => controller.abort());
    try {
      const socket = await connectPinned(ping.endpoint, rootDigest, clock, signal);
      const headers = { Authorization: `Bearer ${token}` };
      const transport = transportTo({ createConnection: () => socket });
      const response = await send(transport, { method: "HEAD", path: "/_ping", headers });
      ping.identity = response;
      if (response.statusCode !== 503) ping.view = response;
    } catch (error) {
      const address = textOf(ping.endpoint);
      const text = messageOf(signal.aborted ? noAnswer(address) : error);
      ping.failure = text.includes(address) ? text : `${address}: ${text}`;
    } finally {
      ping.isFinished = true;
      cancelTimeout();
      controller.abort();
      release();
    }
  }
}

function newPing(endpoint: Endpoint): Ping {
  return { endpoint, identity: undefined, view: undefined, isFinished: false };
}

function textOf({ hostname, port }: Endpoint): string {
  return joinHostPort(hostname, port);
}
