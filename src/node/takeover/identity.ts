import { createPrivateKey } from "node:crypto";
import { OperationalError } from "../../base/errors.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { DataPath } from "../state/state-file.ts";

/** What makes a host one node of a swarm, whichever program runs it. */
export interface Identity {
  /** The key may be sealed with the swarm's unlock key. */
  readonly credentials: NodeCredentials;
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  readonly dataPath: DataPath;
  /** As `host:port`. */
  readonly managers: readonly string[];
}

/** SwarmKit's own PEM headers, which OpenSSL refuses. Source: swarmkit ca/keyreadwriter.go. */
const SWARM_HEADERS = /^(kek-|raft-dek)[\w-]*:.*\n/gm;

export function isSealed({ credentials }: Identity): boolean {
  return credentials.key.includes("ENCRYPTED");
}

/** Returns the identity with a plain PKCS#8 key, or undefined if it needs another unlock key. */
export function unsealed(identity: Identity, unlockKey?: Uint8Array): Identity | undefined {
  const stripped = identity.credentials.key.replace(SWARM_HEADERS, "");
  const key = isSealed(identity) ? stripped : stripped.replace("\n\n", "\n");
  try {
    const opened = createPrivateKey({ key, passphrase: Buffer.from(unlockKey ?? []) });
    return withKey(identity, opened.export({ type: "pkcs8", format: "pem" }));
  } catch (cause) {
    if (isSealed(identity)) return undefined;
    throw new OperationalError("dataLoss", "This node's private key cannot be read", { cause });
  }
}

export function sealed(identity: Identity, unlockKey: Uint8Array | undefined): Identity {
  if (!unlockKey) return identity;
  const lock = { cipher: "aes-256-cbc", passphrase: Buffer.from(unlockKey) };
  const key = createPrivateKey(identity.credentials.key);
  return withKey(identity, key.export({ type: "pkcs8", format: "pem", ...lock }));
}

function withKey(identity: Identity, key: string): Identity {
  return { ...identity, credentials: { ...identity.credentials, key } };
}
