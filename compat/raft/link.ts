import {
  PeerConnection,
  type PeerConnectionOptions,
} from "../../src/raft/peers/peer-connection.ts";

/** A `PeerConnection` that does not require `onFormerManagers`. */
export class Link extends PeerConnection {
  constructor(options: Omit<PeerConnectionOptions, "onFormerManagers">) {
    super({ onFormerManagers: () => undefined, ...options });
  }
}
