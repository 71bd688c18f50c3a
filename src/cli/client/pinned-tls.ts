import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { isIP } from "node:net";
import { connect, type DetailedPeerCertificate, type TLSSocket } from "node:tls";
import { OperationalError, errnoOf } from "../../base/errors.ts";
import { joinHostPort } from "../../base/notation/host-port.ts";
import { rootDigestOf } from "../../model/access/api-token.ts";
import type { Clock } from "../../system/clock.ts";

export const TOKEN_LISTENER = "a manager's port for tokens";
/** The kernel would wait two minutes for a host that is off, and forever for a daemon that hangs. */
const CONNECT_MS = 20_000;

export interface Endpoint {
  readonly hostname: string;
  readonly port: number;
}

/** Resolves only after the daemon has been verified. `signal` also ends the open connection. */
export async function connectPinned(
  { hostname: host, port }: Endpoint,
  rootDigest: string,
  clock: Clock,
  signal: AbortSignal,
): Promise<TLSSocket> {
  signal.throwIfAborted();
  const address = joinHostPort(host, port);
  const name = isIP(host) === 0 ? { servername: host } : {};
  // Node.js cannot verify a chain against a digest, so `isIssuedBy` does.
  const options = { host, port, ...name, rejectUnauthorized: false };
  const socket = connect(options).on("error", () => undefined); // Its user also gets the error.
  // Without an error, so that a request reports a lost connection.
  const end = (): void => void socket.destroy();
  signal.addEventListener("abort", end);
  socket.once("close", () => signal.removeEventListener("abort", end));
  const cancelTimeout = clock.after(CONNECT_MS, () => socket.destroy(noAnswer(address)));
  try {
    await once(socket, "secureConnect", { signal });
  } catch (error) {
    throw explained(address, error);
  } finally {
    cancelTimeout();
  }
  if (isIssuedBy(socket.getPeerCertificate(true), rootDigest, clock.wallMs())) return socket;
  socket.destroy();
  throw notSent(
    address,
    `its certificate is not from the token's CA. Use ${TOKEN_LISTENER}, in the swarm that created the token`,
  );
}

export function noAnswer(address: string): OperationalError {
  const text = `${address} does not answer. Check that the host is up, and that its firewalls admit this port`;
  return new OperationalError("unavailable", text, { reason: "unreachable" });
}

function explained(address: string, cause: unknown): unknown {
  const code = errnoOf(cause);
  if (/^(ERR_SSL|EPROTO|ECONNRESET)/.test(code))
    return notSent(address, `TLS failed. Use ${TOKEN_LISTENER}`);
  if (code !== "ECONNREFUSED") return cause;
  return new OperationalError(
    "unavailable",
    `Nothing listens at ${address}. Check that it is a running manager, and that an admin has run "skein swarm update --token-port PORT"`,
    { cause, reason: "unreachable" },
  );
}

function notSent(address: string, problem: string): OperationalError {
  const text = `The token was not sent to ${address}: ${problem}`;
  return new OperationalError("unauthenticated", text);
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
