import { X509Certificate } from "node:crypto";
import { Agent, type ClientRequestArgs } from "node:http";
import { isIP } from "node:net";
import type { Duplex } from "node:stream";
import { connect, type DetailedPeerCertificate } from "node:tls";
import { must } from "../../base/assert.ts";
import { OperationalError, errnoOf } from "../../base/errors.ts";
import { parseToken, rootDigestOf } from "../../model/access/api-token.ts";
import type { CliEnvironment } from "../cli-environment.ts";
import { orRefuse, refuse } from "../command.ts";
import { EngineClient } from "./client.ts";
import { parseHost } from "./host.ts";

type Environment = Pick<CliEnvironment, "clock" | "interrupt">;

const LISTENER = "a manager's address with the option auth=token";

/** Creates a client that sends `token`, only over TLS and only to the swarm that issued it. */
export function tokenClient(host: string, token: string, cli: Environment): EngineClient {
  const { rootDigest } =
    parseToken(token) ??
    refuse("SKEIN_TOKEN is malformed: copy all that 'skein token create' printed");
  if (!host.startsWith("tcp://"))
    refuse(
      `SKEIN_TOKEN cannot be sent to ${host}: unset it, or set SKEIN_HOST to tcp://HOST:PORT, ${LISTENER}`,
    );
  const newAgent = (keepAlive: boolean): Agent => new PinnedAgent(rootDigest, keepAlive, cli);
  return new EngineClient(
    orRefuse(parseHost(host, true)),
    cli.interrupt,
    undefined,
    newAgent,
    token,
  );
}

/** Hands a connection to its request only after the daemon has been verified. */
class PinnedAgent extends Agent {
  readonly #rootDigest: string;
  readonly #cli: Environment;

  constructor(rootDigest: string, keepAlive: boolean, cli: Environment) {
    super({ keepAlive, maxSockets: 8 });
    this.#rootDigest = rootDigest;
    this.#cli = cli;
  }

  override createConnection(
    target: ClientRequestArgs,
    callback?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    const [host, port] = [target.host ?? "", Number(target.port)];
    const done = (error: Error | null): void =>
      must(callback, "TLS needs a callback")(error, socket);
    const fail = (problem: string): void => {
      socket.destroy();
      done(
        new OperationalError(
          "unauthenticated",
          `The token was not sent to ${host}:${port}: ${problem}`,
        ),
      );
    };
    const onError = (error: Error): void => {
      if (/^(ERR_SSL|EPROTO|ECONNRESET)/.test(errnoOf(error))) fail(`TLS failed. Use ${LISTENER}`);
      else if (errnoOf(error) === "ECONNREFUSED") done(notListening(`${host}:${port}`, error));
      else done(error);
    };
    const name = isIP(host) === 0 ? { servername: host } : {};
    // Node.js cannot verify a chain against a digest, so `isIssuedBy` does.
    const options = { host, port, ...name, rejectUnauthorized: false, signal: this.#cli.interrupt };
    const socket = connect(options, () => {
      socket.off("error", onError);
      if (isIssuedBy(socket.getPeerCertificate(true), this.#rootDigest, this.#cli.clock.wallMs()))
        done(null);
      else
        fail(
          `its certificate is not from the token's CA. Use ${LISTENER}, in the swarm that created the token`,
        );
    }).once("error", onError);
  }
}

function notListening(address: string, cause: unknown): OperationalError {
  return new OperationalError(
    "unavailable",
    `Nothing listens at ${address}. On that manager, check that skeind runs, and that /etc/skein/skeind.yaml has this port with the option auth=token`,
    { cause, reason: "unreachable" },
  );
}

/** Host names do not matter: this CA signs only for the managers of one swarm. */
function isIssuedBy(
  peer: Partial<DetailedPeerCertificate>,
  rootDigest: string,
  nowMs: number,
): boolean {
  if (!peer.raw || !peer.issuerCertificate) return false;
  const leaf = new X509Certificate(peer.raw);
  const root = new X509Certificate(peer.issuerCertificate.raw);
  return (
    rootDigestOf(root.fingerprint256) === rootDigest &&
    leaf.verify(root.publicKey) &&
    Date.parse(leaf.validTo) > nowMs
  );
}
