import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";

const MAX_CHARS = 200;

/** Identifies a client for the audit log by certificate name and address. */
export function clientName(socket: Socket): string {
  const { remoteAddress } = socket;
  if (remoteAddress === undefined) return "local socket";
  if (!(socket instanceof TLSSocket)) return remoteAddress;
  // Despite its type, the result is `{}` if the client sent no certificate.
  const { subject } = socket.getPeerCertificate() as { readonly subject?: { CN?: string } };
  const name = subject?.CN ?? "";
  return `${name.slice(0, MAX_CHARS)} at ${remoteAddress}`.trim();
}
