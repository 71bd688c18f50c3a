import type { Resource } from "../generated/types.ts";

/** Kind of the resources that store tokens. */
export const TOKEN_KIND = "skein.v1.ApiToken";
export const TOKEN_PREFIX = "skein_";
export const TOKEN_NAME = /^[a-zA-Z0-9][\w.-]{0,79}$/;

/** The parts of `skein_NAME_ROOT_SECRET`. The name shows which token to revoke after a leak. */
export interface TokenParts {
  readonly name: string;
  /** From `rootDigestOf`. It lets a client verify the daemon without a CA file. */
  readonly rootDigest: string;
  /** 256 random bits in hex. */
  readonly secret: string;
}

export function formatToken({ name, rootDigest, secret }: TokenParts): string {
  return `${TOKEN_PREFIX}${name}_${rootDigest}_${secret}`;
}

export function parseToken(text: string): TokenParts | undefined {
  const [, name = "", rootDigest = "", secret = ""] =
    /^skein_(.{1,80})_([\da-f]{32})_([\da-f]{64})$/.exec(text) ?? [];
  return TOKEN_NAME.test(name) ? { name, rootDigest, secret } : undefined;
}

/** Returns the first 128 bits of a certificate's SHA-256 fingerprint, given as `AB:CD:…`. */
export function rootDigestOf(fingerprint: string): string {
  return fingerprint.replaceAll(":", "").toLowerCase().slice(0, 32);
}

export function tokenNames(resources: readonly Resource[]): readonly string[] {
  return resources.flatMap(({ id, kind }) =>
    kind === TOKEN_KIND ? id.slice(kind.length + 1) : [],
  );
}
