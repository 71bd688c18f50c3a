import { isIPv6 } from "node:net";
import { TLSSocket, type DetailedPeerCertificate } from "node:tls";
import type grpc from "@grpc/grpc-js";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { inspectCertificate } from "../../security/inspect.ts";
import { identityOfSubject } from "../../security/roles.ts";
import { BACKDATED_MS } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import type { Identity } from "../../system/rpc.ts";
import type { Peer } from "../authorize.ts";

/** Detects dead peers: ten probes after 10 s of inactivity. */
const TCP_KEEPALIVE_MS = 10_000;

interface CertifiedPeer {
  readonly identity: Identity;
  readonly issuedAtMs: number;
  readonly notAfterMs: number;
  readonly socket: TLSSocket;
}

/** Identifies the peer of each connection once, after the TLS handshake. */
export class Peers {
  readonly #clock: Clock;
  readonly #sockets = new Set<TLSSocket>();
  readonly #certified = new WeakMap<object, CertifiedPeer>();
  /** Certificate problems by peer address. Used only in error messages. */
  readonly #refusals = new Map<string, string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Registers a connection. Returns the peer's identity, or the problem with its certificate. */
  add(socket: TLSSocket): { readonly identity?: Identity; readonly refusal?: string } {
    socket.setKeepAlive(true, TCP_KEEPALIVE_MS);
    socket.on("error", () => undefined); // The connection's calls report the error.
    this.#sockets.add(socket);
    const address = `${socket.remoteAddress ?? ""}:${socket.remotePort ?? 0}`;
    socket.once("close", () => {
      this.#sockets.delete(socket);
      this.#refusals.delete(address);
    });
    const certificate = socket.getPeerCertificate();
    // Node.js returns `{}` if the peer sent no certificate.
    if (Object.keys(certificate).length === 0) return {};
    const identity = identityOfSubject(certificate.subject);
    const refusal = refusalOf(socket, identity);
    if (refusal === undefined && identity) {
      const notAfterMs = Date.parse(certificate.valid_to);
      const issuedAtMs = Date.parse(certificate.valid_from) + BACKDATED_MS;
      this.#certified.set(certificate, { identity, issuedAtMs, notAfterMs, socket });
      // Cache the certificate: gRPC reads it on every call, and decoding costs more than the call.
      Object.defineProperty(socket, "getPeerCertificate", { value: () => certificate });
      return { identity };
    }
    if (refusal !== undefined) this.#refusals.set(address, refusal);
    return { ...(refusal === undefined ? {} : { refusal }) };
  }

  /**
   * Returns a function that identifies the caller. It closes the connection and throws once the
   * certificate has expired.
   */
  identifierOf(
    call: Pick<grpc.ServerUnaryCall<never, never>, "getAuthContext">,
    remoteAddress: string,
  ): () => Peer {
    // gRPC exposes the certificate only if the handshake verified it.
    const certificate = call.getAuthContext().sslPeerCertificate;
    const certified = certificate && this.#certified.get(certificate);
    const peer = { caller: certified?.identity, issuedAtMs: certified?.issuedAtMs, remoteAddress };
    return () => {
      if (!certified || this.#clock.wallMs() <= certified.notAfterMs) return peer;
      certified.socket.destroy(); // Forces the peer to reconnect with its renewed certificate.
      throw new OperationalError("unauthenticated", "The caller's certificate has expired");
    };
  }

  /** Returns the problem with the caller's certificate, if it was rejected. */
  refusalOf(call: Pick<grpc.ServerUnaryCall<never, never>, "getPeer">): string | undefined {
    return this.#refusals.get(call.getPeer());
  }

  /** Closes connections whose certificates do not chain to `rootPem`. */
  closeUntrusted(rootPem: string): void {
    for (const socket of this.#sockets) {
      if (!socket.authorized) continue;
      try {
        // After the clock was set back, a node needs its open connection to renew.
        inspectCertificate(this.#clock.wallMs(), chainOf(socket), rootPem, {
          allowPremature: true,
        });
      } catch (error) {
        socket.destroy(new Error(messageOf(error)));
      }
    }
  }
}

function refusalOf(socket: TLSSocket, identity: Identity | undefined): string | undefined {
  if (socket.authorized) {
    return identity ? undefined : "the certificate does not identify a cluster node";
  }
  // This is an error code string, although it is typed as Error.
  switch (String(socket.authorizationError)) {
    case "CERT_HAS_EXPIRED":
      return "the certificate has expired";
    case "CERT_NOT_YET_VALID":
      return "the certificate is not valid yet: compare the machines' clocks";
    default:
      return "the certificate was not issued by this cluster's root";
  }
}

/** Returns the peer's certificate chain in PEM. */
function chainOf(socket: TLSSocket): string {
  // Bypass the cached override from `add`. The cast is needed because `call` loses the overload for
  // detailed certificates.
  let certificate = TLSSocket.prototype.getPeerCertificate.call(socket, true) as
    DetailedPeerCertificate | undefined;
  const seen = new Set<string>();
  const chain: string[] = [];
  while (certificate && !seen.has(certificate.fingerprint256)) {
    seen.add(certificate.fingerprint256);
    const body = certificate.raw.toString("base64");
    chain.push(`-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----\n`);
    // The chain ends with a self-signed certificate or a missing issuer.
    certificate = certificate.issuerCertificate;
  }
  return chain.join("");
}

/** Normalizes gRPC's peer address: unmaps IPv4 and puts IPv6 in brackets. */
export function dialableAddress(peer: string): string {
  const at = peer.lastIndexOf(":");
  const [host, port] = [peer.slice(0, at), peer.slice(at + 1)];
  if (!host.includes(":")) return peer; // Fast path for IPv4: this runs on every call.
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(host);
  if (mapped) return `${mapped[1] ?? ""}:${port}`;
  return isIPv6(host) ? `[${host}]:${port}` : peer;
}
