import type { Certificates, ExternalSigner } from "../../system/certificates.ts";
import type { Clock } from "../../system/clock.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Store } from "../store/store.ts";

/** A manager's Raft membership and status. */
export interface ManagerMember {
  readonly raftId: bigint;
  readonly nodeId: string;
  readonly address: string;
  readonly leader: boolean;
  readonly reachable: boolean;
  /** True for a non-voting member. */
  readonly learner: boolean;
}

export interface ControlDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly entropy: Entropy;
  /** Used for root rotation. */
  readonly certificates: Pick<Certificates, "createRoot" | "crossSign" | "inspectRoot">;
  readonly externalSigner?: ExternalSigner | undefined;
  /** Returns the current Raft members. */
  readonly members: () => readonly ManagerMember[];
}
