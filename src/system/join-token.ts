import { OperationalError } from "../base/errors.ts";
import { base36, type Entropy } from "./entropy.ts";

// SWMTKN-1-<digest of the root, base 36, 50 places>-<secret, base 36, 25 places>: it admits a node
// in a role and tells it which root to believe. Source: swarmkit ca/config.go.
// Version 2, SWMTKN-2-<0 or 1>-<digest>-<secret>, also says whether all nodes must run in FIPS mode.
const PREFIX = "SWMTKN";
const VERSION = "1";
const VERSION_WITH_FIPS = "2";
const DIGEST_LENGTH = 50;
const SECRET_LENGTH = 25;
const SECRET_BYTES = 16;

export interface JoinToken {
  /** Of the root bundle, as it stands in the token. */
  readonly digest: string;
  readonly secret: string;
}

/** The digest of a root bundle as tokens carry it. */
export function digestText(digest: Uint8Array): string {
  return base36(digest, DIGEST_LENGTH);
}

/** A token with a fresh secret for the root of that digest. */
export function newJoinToken(digest: string, entropy: Entropy): string {
  const secret = base36(entropy.bytes(SECRET_BYTES), SECRET_LENGTH);
  return `${PREFIX}-${VERSION}-${digest}-${secret}`;
}

/**
 * Reads a token. Throws `invalidArgument` if it is malformed, and `failedPrecondition` if its swarm requires
 * FIPS mode. The token itself is in no message.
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
    // The first words are Docker's.
    throw new OperationalError(
      "failedPrecondition",
      "node is not FIPS-enabled but cluster requires FIPS: its join tokens begin with SWMTKN-2-1, and " +
        "Skein does not support FIPS mode. Join it with a Docker Engine in FIPS mode",
    );
  }
  return { digest, secret };
}
