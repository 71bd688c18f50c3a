import { Agent, type ClientRequestArgs } from "node:http";
import type { Duplex } from "node:stream";
import { must } from "../../base/assert.ts";
import { parseToken } from "../../model/access/api-token.ts";
import type { CliEnvironment } from "../cli-environment.ts";
import { orRefuse, refuse } from "../command.ts";
import { EngineClient } from "./client.ts";
import { parseHost, type DaemonAddress } from "./host.ts";
import { TOKEN_LISTENER } from "./pinned-tls.ts";
import { TokenManagers } from "./token-managers.ts";

type Environment = Pick<CliEnvironment, "clock" | "interrupt">;

const MAX_MANAGERS = 16;

/**
 * Creates a client that sends `token`, only over TLS and only to the swarm that issued it. `host`
 * may list several managers, with commas.
 */
export function tokenClient(host: string, token: string, cli: Environment): EngineClient {
  const { rootDigest } =
    parseToken(token) ??
    refuse("SKEIN_TOKEN is malformed: copy all that 'skein token create' printed");
  const endpoints = host.split(",").map((each) => tcpAddress(each.trim()));
  if (endpoints.length > MAX_MANAGERS)
    refuse(`SKEIN_HOST lists ${endpoints.length} managers: name at most ${MAX_MANAGERS}`);
  const { clock, interrupt } = cli;
  const managers = new TokenManagers({ endpoints, token, rootDigest, clock, interrupt });
  const newAgent = (keepAlive: boolean): Agent => new PinnedAgent(managers, keepAlive);
  const address = { ...must(endpoints[0], "split returns a part"), text: host };
  return new EngineClient(address, interrupt, undefined, newAgent, token);
}

function tcpAddress(host: string): DaemonAddress & { readonly kind: "tcp" } {
  const address = host.startsWith("tcp://") ? orRefuse(parseHost(host, true)) : undefined;
  if (address?.kind === "tcp") return address;
  return refuse(
    `SKEIN_TOKEN cannot be sent to ${host || "an empty address"}: unset it, or set SKEIN_HOST to tcp://HOST:PORT, ${TOKEN_LISTENER}`,
  );
}

/** Hands a connection to its request only after the daemon has been verified. */
class PinnedAgent extends Agent {
  readonly #managers: TokenManagers;

  constructor(managers: TokenManagers, keepAlive: boolean) {
    super({ keepAlive, maxSockets: 8 });
    this.#managers = managers;
  }

  override createConnection(
    _target: ClientRequestArgs,
    callback?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    // The types require a socket beside an error.
    const done = must(callback, "TLS needs a callback") as (
      error: unknown,
      socket?: Duplex,
    ) => void;
    void this.#managers.connect().then((socket) => done(null, socket), done);
  }

  override destroy(): void {
    super.destroy();
    this.#managers.close();
  }
}
