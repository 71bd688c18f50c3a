/** UDP and TCP address of a gossip member. */
export interface GossipAddress {
  /** An IPv4 or IPv6 address. */
  readonly host: string;
  readonly port: number;
}

/** Stream message header: 1 type byte and a 4-byte length. */
export const STREAM_HEAD_BYTES = 5;
/** Type byte of an encrypted message, the only supported type. Source: memberlist, encryptMsg. */
export const STREAM_KIND = 10;
/** Longer messages are rejected. Source: memberlist, maxPushStateBytes. */
export const MAX_STREAM_BYTES = 20 * 1024 * 1024;

export interface GossipPort {
  /** Best effort: packet loss is not reported. */
  send(to: GossipAddress, packet: Uint8Array): void;
  /**
   * Sends a framed message over a new connection and returns the response. Throws `unavailable` if
   * the peer is unreachable, or `invalidArgument` if the response is malformed.
   */
  exchange(to: GossipAddress, message: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /** Like `exchange`, but expects no response. Resolves when the peer closes the connection. */
  tell(to: GossipAddress, message: Uint8Array, signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}

/** Handles incoming gossip. The methods must not throw, even for invalid input. */
export interface GossipListener {
  packet(packet: Uint8Array, from: GossipAddress): void;
  /** Handles a stream message, including its header. Returns the response, if any. */
  message(message: Uint8Array): Uint8Array | undefined;
}

/** Network seam for gossip. */
export interface GossipNetwork {
  /** Listens for packets and streams. Throws `unavailable` if the address cannot be bound. */
  open(at: GossipAddress, listener: GossipListener): Promise<GossipPort>;
}

/** Encrypts gossip in memberlist's format. */
export interface GossipCipher {
  /** `head` is authenticated but not encrypted. */
  seal(key: Uint8Array, plain: Uint8Array, head: Uint8Array): Uint8Array;
  /** Returns undefined if the key or `head` is wrong, or the data is corrupt. */
  unseal(key: Uint8Array, sealed: Uint8Array, head: Uint8Array): Uint8Array | undefined;
}

/** Encryption overhead per message. */
export const SEAL_BYTES = 29;
