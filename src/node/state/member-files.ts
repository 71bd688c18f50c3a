import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { Log } from "../../system/log.ts";
import type { Storage } from "../../system/storage/storage.ts";
import type { NodeState } from "./state-file.ts";
import type { BlobFiles } from "../../system/storage/blob-files.ts";

/** A member's persistent state. Implemented by `StateDirectory` and by the simulator. */
export interface MemberFiles {
  save(state: NodeState): Promise<void>;
  saveCredentials(credentials: NodeCredentials): Promise<void>;
  /** Opens the raft log. If `mustExist` is set, the log must exist and be intact. */
  openRaft(options: { readonly mustExist: boolean; readonly log: Log }): Promise<Storage>;
  /** Encrypts the manager's log and the agent's journal with new data keys, while they are open. */
  rotateDataKeys(): Promise<void>;
  /** Opens a manager's part of the image store. */
  openBlobs(): BlobFiles;
  /** Also removes the blobs and the history. */
  removeRaftLog(): Promise<void>;
  /**
   * Archives the closed log with its keys, credentials and `archivedState`.
   * Saves `next` as the node's state and returns the archive's folder, or "" if none is kept.
   */
  archiveRaftLog(archivedState: NodeState, next: NodeState): Promise<string>;
  /**
   * Sets the key required at startup; undefined removes it. Returns true if this locks a previously
   * unlocked node.
   */
  setUnlockKey(unlockKey: Uint8Array | undefined): Promise<boolean>;
  /** Opens the agent's journal of tasks and manager addresses. */
  openTasks(): Promise<Storage>;
}
