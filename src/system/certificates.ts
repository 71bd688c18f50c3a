import {
  makeJoinTokens,
  type NodeRole,
  type RootCA,
  type CAConfig,
} from "../model/generated/types.ts";
import type { Entropy } from "./entropy.ts";
import { digestText, newJoinToken } from "./join-token.ts";

/** Certificates are backdated to tolerate clock skew. Source: swarmkit ca/certificates.go. */
export const BACKDATED_MS = 3_600_000;

/** A root certificate and its private key, both in PEM. */
export interface SigningRoot {
  readonly certificate: string;
  readonly key: string;
}

export interface CertificateSubject {
  readonly nodeId: string;
  readonly role: NodeRole;
  /** The cluster's id. */
  readonly organization: string;
}

export interface ValidityPeriod {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** True if a clock was ahead when the certificate was issued, or if the one of `nowMs` is behind. */
export function isPremature(period: ValidityPeriod | undefined, nowMs: number): boolean {
  return period !== undefined && period.notBeforeMs > nowMs;
}

export interface InspectOptions {
  readonly allowExpired?: boolean;
  /** Accepts a certificate or issuer that is not valid yet. */
  readonly allowPremature?: boolean;
}

/** Identity, validity and issuer read from a node certificate. */
export interface CertificateInfo extends CertificateSubject, ValidityPeriod {
  /** DER-encoded. Nodes report their issuer to show which root they use. */
  readonly issuerSubject: Uint8Array;
  readonly issuerPublicKey: Uint8Array;
}

export interface RootInfo {
  /** Normalized PEM. */
  readonly certificate: string;
  readonly notAfterMs: number;
  /** DER-encoded, for comparison with the issuer that nodes report. */
  readonly subject: Uint8Array;
  readonly publicKey: Uint8Array;
}

/**
 * Certificate seam: X.509 in production, tagged text in simulations. Certificates, keys and CSRs
 * are PEM with a trailing newline.
 */
export interface Certificates {
  /** Creates a self-signed root that expires in 20 years. The default name is that of Swarm's CA. */
  createRoot(name?: string): Promise<SigningRoot>;
  /**
   * Signs the new root with the previous one. With the result as an intermediate, certificates from
   * the new root verify on nodes that trust only the previous root.
   */
  crossSign(previous: SigningRoot, nextCertificate: string): Promise<string>;
  /**
   * Parses a root certificate and checks that `key`, if present, matches it. Throws
   * `invalidArgument` if it is unsuitable as a cluster root.
   */
  inspectRoot(certificate: string, key?: string): Promise<RootInfo>;
  /** Generates a private key and a certificate signing request. */
  createRequest(): Promise<{ readonly csr: Uint8Array; readonly key: string }>;
  /**
   * Issues a certificate for `subject`, using only the public key from the CSR. Throws
   * `invalidArgument` if the CSR is malformed or has an invalid signature.
   */
  sign(
    root: SigningRoot,
    csr: Uint8Array,
    subject: CertificateSubject,
    validityMs: number,
  ): Promise<string>;
  /**
   * Verifies a node certificate's issuer and validity period, and parses it. Throws
   * `unauthenticated` if verification fails.
   */
  inspect(
    certificate: string,
    rootCertificate: string,
    options?: InspectOptions,
  ): Promise<CertificateInfo>;
  /** Reads the dates of the first certificate without verifying it. Undefined if it is unreadable. */
  validityOf(certificate: string): ValidityPeriod | undefined;
  /**
   * Signs the first certificate again, so that it is valid now. Its key, subject, expiry and
   * intermediates stay. It may be the root itself. Returns undefined unless `root` has issued it.
   */
  backdate(root: SigningRoot, certificate: string): Promise<string | undefined>;
  /** Returns the SHA-256 of the PEM root bundle, as used in join tokens. */
  rootDigest(rootCertificate: string): Uint8Array;
}

/** The external CAs that hold the key of one root. They are tried in order. */
export interface ExternalAuthority {
  readonly root: string;
  readonly urls: readonly string[];
}

/** Like the same methods of `Certificates`. Throws `unavailable` if no CA returns a usable certificate. */
export interface ExternalSigner {
  sign(
    authority: ExternalAuthority,
    csr: Uint8Array,
    subject: CertificateSubject,
    signal: AbortSignal,
  ): Promise<string>;
  crossSign(authority: ExternalAuthority, next: SigningRoot, signal: AbortSignal): Promise<string>;
  /** Requests a certificate for a throwaway key, which no cluster accepts. */
  probe(authority: ExternalAuthority, signal: AbortSignal): Promise<void>;
}

/** Root CA fields stored in the cluster object. */
export type RootRecord = Pick<RootCA, "caKey" | "caCert" | "caCertHash" | "joinTokens">;

/** Builds the stored form of a root, with newly generated join tokens. */
export function newRootRecord(
  { certificate, key }: SigningRoot,
  certificates: Pick<Certificates, "rootDigest">,
  entropy: Entropy,
): RootRecord {
  const digest = certificates.rootDigest(certificate);
  const hex = Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join("");
  const token = (): string => newJoinToken(digestText(digest), entropy);
  const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
  return {
    caKey: bytes(key),
    caCert: bytes(certificate),
    caCertHash: `sha256:${hex}`,
    joinTokens: makeJoinTokens({ worker: token(), manager: token() }),
  };
}

/** Returns the URLs that sign for `root`. An entry without a certificate belongs to `currentRoot`. */
export function externalCaUrls(
  config: CAConfig | undefined,
  root: Uint8Array,
  currentRoot: Uint8Array,
): readonly string[] {
  return (config?.externalCas ?? [])
    .filter(({ caCert }) => pemBody(caCert.length > 0 ? caCert : currentRoot) === pemBody(root))
    .map(({ url }) => url);
}

/** Ignores line endings and text around the first certificate. */
function pemBody(pem: Uint8Array): string {
  const text = new TextDecoder().decode(pem);
  return (/BEGIN CERTIFICATE-----([^-]*)/.exec(text)?.[1] ?? text).replace(/\s+/g, "");
}
