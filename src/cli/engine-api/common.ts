/**
 * This folder has the types of the Docker Engine API's swarm objects. Unlisted fields are
 * preserved, because specs are read, modified and sent back in full. Durations are in nanoseconds,
 * CPUs in billionths, times in RFC 3339.
 * Source: Docker Engine API 1.51.
 */

export interface Meta {
  readonly ID: string;
  /** Engines omit `Index` when it is 0. */
  readonly Version: { readonly Index?: number };
  readonly CreatedAt: string;
  readonly UpdatedAt: string;
}

export type Labels = Readonly<Record<string, string>>;

export interface TlsInfo {
  readonly TrustRoot?: string;
  readonly CertIssuerSubject?: string;
  readonly CertIssuerPublicKey?: string;
}
