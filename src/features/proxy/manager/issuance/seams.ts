// The network and the cryptography of issuance. `src/features/proxy/node` implements them.

import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import type { SiteCertificate } from "../../../../model/generated/types.ts";
import type { SigningRoot } from "../../../../system/certificates.ts";

export interface WebRequest {
  readonly method: "GET" | "HEAD" | "POST";
  readonly url: string;
  /** A JWS in JSON. */
  readonly body?: string;
  /** Roots in PEM that replace the public ones. */
  readonly serverCa: string | undefined;
}

export interface WebResponse {
  readonly status: number;
  /** By name in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: string;
}

/** Rejects if no complete response arrives. It follows no redirects. */
export type Https = (request: WebRequest, signal: AbortSignal) => Promise<WebResponse>;

/** A verified chain and its key, both in normalized PEM. */
export interface KeyedChain {
  readonly facts: Omit<SiteCertificate, "keySecretId" | "storedMs" | "issuer">;
  readonly key: string;
}

/** Keys, chains and roots are PEM. */
export interface SiteCrypto {
  createKey(): Promise<string>;
  /** Returns the public half as a JWK, and its thumbprint (RFC 7638). */
  describeKey(key: string): Promise<{ readonly jwk: object; readonly thumbprint: string }>;
  /** Returns a flattened JWS. A string is a private key, and `hmac` is in base64url. */
  signJws(
    key: string | { readonly hmac: string },
    header: object,
    payload: string,
  ): Promise<object>;
  /** Returns a certificate request in base64url. */
  createRequest(key: string, name: string): Promise<string>;
  /** Throws `invalidArgument` unless the proxy can load the pair. It does not check the dates. */
  inspect(chain: string, key: string): Promise<KeyedChain>;
  createRoot(): Promise<SigningRoot>;
  /** Returns a server's certificate. */
  issue(root: SigningRoot, key: string, name: string): Promise<string>;
}

export interface IssuanceSeams {
  readonly https: Https;
  readonly crypto: SiteCrypto;
}

export type IssuanceDeps = LeaderDeps & IssuanceSeams;
