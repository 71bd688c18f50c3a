import { makeJoinTokens, type NodeRole, type RootCA } from "../model/generated/types.ts";
import type { Entropy } from "./entropy.ts";
import { digestText, newJoinToken } from "./join-token.ts";

/**
 * Certificates are valid from this long before they were issued: the clocks of two machines differ.
 * Source: swarmkit ca/certificates.go.
 */
export const BACKDATED_MS = 3_600_000;

/** A root certificate and the key that signs with it, both in PEM. */
export interface SigningRoot {
  readonly certificate: string;
  readonly key: string;
}

/** Whom a certificate names. */
export interface CertificateSubject {
  readonly nodeId: string;
  readonly role: NodeRole;
  /** The cluster's id. */
  readonly organization: string;
}

/** What a node's certificate says. */
export interface CertificateInfo extends CertificateSubject {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Of the issuer, in DER, as nodes report them to show which root they have. */
  readonly issuerSubject: Uint8Array;
  readonly issuerPublicKey: Uint8Array;
}

/** What a root certificate says. */
export interface RootInfo {
  /** Itself, as PEM in its usual form. */
  readonly certificate: string;
  readonly notAfterMs: number;
  /** In DER, as nodes report them of who certified them. */
  readonly subject: Uint8Array;
  readonly publicKey: Uint8Array;
}

/**
 * Certificates as a seam: X.509 in life, marked text in simulation. Certificates, keys and requests
 * are PEM texts that end in a newline.
 */
export interface Certificates {
  /** A new cluster's root: self-signed, valid for 20 years. */
  createRoot(): Promise<SigningRoot>;
  /**
   * The next root's name and key, certified by the root before it: with that beside their own
   * certificate, nodes of the next root are believed by those who know only the one before.
   */
  crossSign(previous: SigningRoot, nextCertificate: string): Promise<string>;
  /**
   * Reads one root certificate, and checks that `key`, where it is given, is its own.
   * `invalidArgument` for what cannot be the root of a cluster, and why.
   */
  inspectRoot(certificate: string, key?: string): Promise<RootInfo>;
  /** A new key and a request to certify it. */
  createRequest(): Promise<{ readonly csr: Uint8Array; readonly key: string }>;
  /**
   * Certifies a request. Only its public key is believed: whom the certificate names is the
   * caller's word. `invalidArgument` for what is no request or is not signed by its own key.
   */
  sign(
    root: SigningRoot,
    csr: Uint8Array,
    subject: CertificateSubject,
    validityMs: number,
  ): Promise<string>;
  /**
   * Reads a node's certificate, after checking that `rootCertificate` issued it and that it is
   * valid now, or was before it expired. Refused with `unauthenticated`, and the reason.
   */
  inspect(
    certificate: string,
    rootCertificate: string,
    options?: { readonly allowExpired: boolean },
  ): Promise<CertificateInfo>;
  /** The SHA-256 of a root bundle's PEM bytes, which join tokens carry. */
  rootDigest(rootCertificate: string): Uint8Array;
}

/** What a cluster keeps of its root. */
export type RootRecord = Pick<RootCA, "caKey" | "caCert" | "caCertHash" | "joinTokens">;

/** A root as its cluster keeps it from now on, with join tokens that nobody has seen. */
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
