import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { Log } from "../../system/log.ts";
import type { Storage } from "../../system/storage/storage.ts";
import type { NodeState } from "./state-file.ts";

/** What a member keeps on disk: a `StateDirectory` in life, simulated disks in simulation. */
export interface MemberFiles {
  save(state: NodeState): Promise<void>;
  saveCredentials(credentials: NodeCredentials): Promise<void>;
  /** A manager's log. One that was begun must be there, whole. */
  openRaft(options: { readonly begun: boolean; readonly log: Log }): Promise<Storage>;
  /** Encrypts the manager's log and the agent's journal with new data keys, while they are open. */
  rotateDataKeys(): Promise<void>;
  forgetRaft(): Promise<void>;
  /**
   * Moves the closed log aside, with the keys and credentials that belong to it, as its cluster was replaced. `kept`
   * is the state that goes with it, `next` this node's own from now on. Returns where it is.
   */
  setRaftAside(kept: NodeState, next: NodeState): Promise<string>;
  /**
   * From now on this node starts only with `unlockKey`, or without any where it is undefined. True where
   * it started without one before.
   */
  setUnlockKey(unlockKey: Uint8Array | undefined): Promise<boolean>;
  /** The agent's journal: its tasks, and where the managers are. */
  openTasks(): Promise<Storage>;
}
