import { X509Certificate, createHmac, timingSafeEqual } from "node:crypto";
import { isIP, isIPv6 } from "node:net";

export const LINK_LIFETIME_MS = 12 * 3_600_000;

/** A token is its expiry time with a signature, so every manager can verify it without storing it. */
export function signToken(key: Uint8Array, expiresMs: number): string {
  const signature = createHmac("sha256", key).update(`skein board link ${expiresMs}`);
  return `${expiresMs}.${signature.digest("base64url")}`;
}

export function isValidToken(key: Uint8Array, token: string, nowMs: number): boolean {
  const expiresMs = Number.parseInt(token, 10);
  const [given, expected] = [Buffer.from(token), Buffer.from(signToken(key, expiresMs))];
  return given.length === expected.length && timingSafeEqual(given, expected) && nowMs < expiresMs;
}

/** Returns `address` if the certificate is valid for it, and otherwise a name from the certificate. */
export function linkHost(pem: string, address: string): string {
  const certificate = new X509Certificate(pem);
  const literal = isIPv6(address) ? `[${address}]` : address;
  if (isIP(address) !== 0 && certificate.checkIP(address) !== undefined) return literal;
  return /DNS:(?!localhost\b)([\w.-]+)/.exec(certificate.subjectAltName ?? "")?.[1] ?? literal;
}
