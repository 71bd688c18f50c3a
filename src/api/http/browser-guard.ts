import type { IncomingHttpHeaders } from "node:http";
import { splitHostPort } from "../../base/notation/host-port.ts";
import { ApiError } from "../api-error.ts";

export interface BrowserGuard {
  /** True if clients authenticate with a certificate or a token. */
  readonly secured: boolean;
  /** Host names, besides loopback, that are accepted without TLS. */
  readonly allowedHosts: readonly string[];
}

const LOOPBACK = /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/;

/**
 * Rejects cross-site requests, because any web page opened on this machine can reach a loopback
 * port. Without TLS, also checks the Host header to prevent DNS rebinding.
 */
export function rejectCrossSite(
  headers: IncomingHttpHeaders,
  { secured, allowedHosts }: BrowserGuard,
): void {
  const { host, origin } = headers;
  const site = headers["sec-fetch-site"];
  if (site !== undefined && site !== "same-origin" && site !== "none") {
    forbid("Cross-site requests to this API are not allowed");
  }
  if (origin !== undefined && hostOfOrigin(origin) !== host) {
    forbid(`The web page at ${origin} may not use this API`);
  }
  if (secured || host === undefined) return;
  const name = (splitHostPort(host)?.writtenHost ?? host).toLowerCase();
  if (LOOPBACK.test(name) || allowedHosts.includes(name)) return;
  forbid(
    `The API does not accept the host name "${name}": use 127.0.0.1, or start skeind with --allow-host ${name}`,
  );
}

function hostOfOrigin(origin: string): string | undefined {
  return URL.canParse(origin) ? new URL(origin).host : undefined;
}

function forbid(message: string): never {
  throw new ApiError(403, message);
}
