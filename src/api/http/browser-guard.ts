import type { IncomingHttpHeaders } from "node:http";
import { ApiError } from "../api-error.ts";

/** What a server on a TCP port accepts. */
export interface BrowserGuard {
  /** Clients prove who they are by a certificate. */
  readonly secured: boolean;
  /** Names that clients without TLS may use for this machine, besides the loopback ones. */
  readonly allowedHosts: readonly string[];
}

const LOOPBACK = /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/;

/**
 * Rejects what a web page of another site sends: any page that a person on this machine opens can reach a TCP port on
 * loopback. Without TLS the host must be named as this machine, or a page could use a DNS name of its own that leads
 * here.
 */
export function rejectCrossSite(
  headers: IncomingHttpHeaders,
  { secured, allowedHosts }: BrowserGuard,
): void {
  const { host, origin } = headers;
  const site = headers["sec-fetch-site"];
  if (site !== undefined && site !== "same-origin" && site !== "none") {
    forbid("A web page of another site may not use this API");
  }
  if (origin !== undefined && hostOfOrigin(origin) !== host) {
    forbid(`The web page at ${origin} may not use this API`);
  }
  if (secured || host === undefined) return;
  const name = host.replace(/:\d+$/, "").toLowerCase();
  if (LOOPBACK.test(name) || allowedHosts.includes(name)) return;
  forbid(
    `The API does not answer as "${name}": use 127.0.0.1, or start skeind with --allow-host ${name}`,
  );
}

function hostOfOrigin(origin: string): string | undefined {
  return URL.canParse(origin) ? new URL(origin).host : undefined;
}

function forbid(message: string): never {
  throw new ApiError(403, message);
}
