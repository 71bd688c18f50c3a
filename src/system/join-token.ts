import { OperationalError } from "../base/errors.ts";
import { base36, type Entropy } from "./entropy.ts";

// Format: SWMTKN-1-<root digest>-<secret>, both in base 36. The secret determines the node's role,
// and the digest pins the root certificate. SWMTKN-2-<0 or 1>-<digest>-<secret> adds a flag for
// mandatory FIPS mode. Source: swarmkit ca/config.go.
const PREFIX = "SWMTKN";
const VERSION = "1";
const VERSION_WITH_FIPS = "2";
const DIGEST_LENGTH = 50;
const SECRET_LENGTH = 25;
const SECRET_BYTES = 16;

export interface JoinToken {
  /** Digest of the root bundle, in base 36. */
  readonly digest: string;
  readonly secret: string;
}

/** Encodes a root bundle digest for use in a token. */
export function digestText(digest: Uint8Array): string {
  return base36(digest, DIGEST_LENGTH);
}

export function newJoinToken(digest: string, entropy: Entropy): string {
  const secret = base36(entropy.bytes(SECRET_BYTES), SECRET_LENGTH);
  return `${PREFIX}-${VERSION}-${digest}-${secret}`;
}

/**
 * Throws `invalidArgument` if the token is malformed, or `failedPrecondition` if its swarm requires
 * FIPS mode. Error messages never include the token.
 */
export function parseJoinToken(text: string): JoinToken {
  const [prefix, version, ...rest] = text.trim().split("-");
  const fips = version === VERSION_WITH_FIPS ? rest.shift() : "0";
  const [digest = "", secret = "", ...more] = rest;
  const isBase36 = (part: string, length: number): boolean =>
    part.length === length && /^[0-9a-z]+$/.test(part);
  const isValid =
    prefix === PREFIX &&
    (version === VERSION || version === VERSION_WITH_FIPS) &&
    (fips === "0" || fips === "1") &&
    more.length === 0 &&
    isBase36(digest, DIGEST_LENGTH) &&
    isBase36(secret, SECRET_LENGTH);
  if (!isValid) {
    throw new OperationalError(
      "invalidArgument",
      "invalid join token: it has the form SWMTKN-1-DIGEST-SECRET; a manager shows it with `skein join-token worker`",
      { reason: "badToken" },
    );
  }
  if (fips === "1") {
    // The message starts with Docker's text.
    throw new OperationalError(
      "failedPrecondition",
      "node is not FIPS-enabled but cluster requires FIPS: its join tokens begin with SWMTKN-2-1, and " +
        "Skein does not support FIPS mode. Join it with a Docker Engine in FIPS mode",
    );
  }
  return { digest, secret };
}
