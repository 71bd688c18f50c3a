import type { SiteCertificate } from "../../../../model/generated/types.ts";
import { covers } from "../../../../model/proxy/routes.ts";
import type { ProxySettings } from "../../../../model/proxy/settings.ts";
import { HOUR_MS } from "./failures.ts";

/** The issuers other than ACME directories, which are named by their URLs. */
export const CLUSTER_CA = "cluster";
export const OWN = "own";

/** No public CA issues for these. Source: RFC 6761, 6762 and 8375; ICANN for `internal`. */
const PRIVATE_DOMAINS = ["internal", "local", "localhost", "home.arpa", "lan"];

export type IssuerSettings = Pick<ProxySettings, "acme" | "privateDomains">;

export function isDirectory(issuer: string): boolean {
  return issuer !== CLUSTER_CA && issuer !== OWN;
}

/**
 * Returns the issuer for a name that no certificate of the user covers. That is `OWN` for a public
 * wildcard, which HTTP-01 cannot validate.
 */
export function issuerFor(name: string, { acme, privateDomains }: IssuerSettings): string {
  // A directory with its own root is private, so it may well issue for private domains.
  const domains = [...privateDomains, ...(acme.serverCa === undefined ? PRIVATE_DOMAINS : [])];
  if (domains.some((domain) => `.${name}`.endsWith(`.${domain}`))) return CLUSTER_CA;
  return name.startsWith("*.") ? OWN : acme.directoryUrl;
}

export function isSupplied(own: readonly SiteCertificate[], name: string): boolean {
  return own.some(({ names }) => covers(names, name));
}

/** Prefers an exact name to a wildcard until its last hour, and then the later expiry. */
export function ownCertificateFor(
  own: readonly SiteCertificate[],
  name: string,
  nowMs: number,
): SiteCertificate | undefined {
  const exactness = ({ names, notAfterMs }: SiteCertificate): number =>
    Number(names.includes(name) && notAfterMs > nowMs + HOUR_MS);
  return own
    .filter(({ names }) => covers(names, name))
    .sort((a, b) => exactness(b) - exactness(a) || b.notAfterMs - a.notAfterMs)[0];
}
