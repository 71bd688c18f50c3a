import { mkdir, readdir, rename, rm, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError } from "../../base/errors.ts";
import { NodeRole } from "../../model/generated/types.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { roleOf } from "../../security/inspect.ts";
import type { Log } from "../../system/log.ts";
import { realEntropy } from "../../system/real/entropy.ts";
import { lockDirectory, type DirectoryLock } from "../../system/real/directory-lock.ts";
import {
  ensurePrivateDirectory,
  exists,
  readFileIfExists,
  syncDirectory,
  writeFileAtomically,
} from "../../system/real/files.ts";
import { openLevelStorage } from "../../system/real/storage.ts";
import { StorageFailure, type Storage } from "../../system/storage/storage.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import { readCredentials, writeCredentials } from "./credential-files.ts";
import { DataKeys, RAFT_LOG, TASK_JOURNAL, type DataKeysOptions } from "./data-keys.ts";
import { DiskReserve } from "./disk-reserve.ts";
import { openEncrypted, type EncryptedStore } from "./encrypted-store.ts";
import { KeyVault } from "./key-vault.ts";
import { LOG_KEYS, ReplacedLogs } from "./replaced-logs.ts";
import { hasRoomToReopen } from "./room.ts";
import { formatNodeState, parseNodeState, type NodeState } from "./state-file.ts";
import { BlobDirectory } from "../../system/real/blob-directory.ts";
import type { BlobFiles } from "../../system/storage/blob-files.ts";
import { HistoryDirectory } from "../../system/real/history-directory.ts";

const CERTIFICATES = "certificates";
const RAFT = "raft";
const TASKS = "tasks";
export const IMAGES = "images";
export const HISTORY = "history";
export const SAVED_LOGS = "saved-task-logs";
export const BACKUP_CACHE = "backup-cache";
const TASK_KEYS = "task-keys.json";
export const PULLED_IMAGES = "pulled-images.json";
export const BUILDS = "builds.json";
const VAULT = "vault.json";
/** Holds a demoted manager's old credentials until its raft log is removed or archived. */
const FORMER_MANAGER = "former-manager";
/** The log is renamed to this before deletion, so that a crash cannot leave a partial `raft/`. */
const RAFT_TRASH = "raft.gone";
/** Folders that are removed when the node leaves. */
const MEMBERSHIP_FOLDERS = [CERTIFICATES, RAFT, TASKS, "replaced"] as const;

/**
 * A node's files: `state.json` (the commit point), `certificates/`, `raft/` (a manager's log),
 * `tasks/` (the agent's journal), `images/` (a manager's blobs), `replaced/` (logs of replaced
 * clusters) and `lock/`. The log and journal are encrypted with the keys in
 * `certificates/raft-keys.json` and `task-keys.json`. With autolock, `certificates/vault.json` seals
 * those keys and the node's private key. A file lock excludes other daemons, and the kernel
 * releases it when the process exits.
 */
export class StateDirectory {
  readonly path: string;
  #lock: DirectoryLock | undefined;
  #raft: EncryptedStore | undefined;
  #tasks: EncryptedStore | undefined;
  #vault: Promise<KeyVault> | undefined;
  /** Serializes key changes, so that a stale read cannot overwrite new credentials. */
  readonly #keyChanges = new SerialQueue();
  readonly #replaced: ReplacedLogs;
  readonly #reserve: DiskReserve;
  /** Worker credentials that are stored once the unlock key has been removed. */
  #deferredCredentials: NodeCredentials | undefined;

  private constructor(path: string) {
    this.path = path;
    this.#replaced = new ReplacedLogs(path);
    this.#reserve = new DiskReserve(join(path, TASKS, "reserve")); // LevelDB ignores this file.
  }

  /** Locks the directory for this process. Throws if another daemon holds the lock. */
  static async open(path: string): Promise<StateDirectory> {
    const directory = new StateDirectory(path);
    await directory.#tryLock(); // `load` tries again.
    return directory;
  }

  /** Continues without the lock if the disk is full, because locking needs disk space. */
  async #tryLock(): Promise<void> {
    try {
      await this.#takeLock();
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error;
    }
  }

  async #takeLock(): Promise<void> {
    if (this.#lock) return;
    await ensurePrivateDirectory(this.path);
    [this.#lock] = await this.#reserve.lend(() => lockDirectory(this.path));
  }

  async close(): Promise<void> {
    await this.#lock?.release();
  }

  /**
   * Returns the node's state, or undefined outside a cluster. Cleans up after an interrupted join.
   */
  async load(): Promise<NodeState | undefined> {
    await this.#takeLock();
    this.#deferredCredentials = undefined; // The next member starts from the disk.
    await rm(join(this.path, RAFT_TRASH), { recursive: true, force: true });
    await this.#replaced.recover();
    const path = join(this.path, "state.json");
    const text = await readFileIfExists(path);
    if (text === undefined) {
      await this.#refuseLeftovers();
      return undefined;
    }
    const state = parseNodeState(text, path);
    if (state.phase !== "joining") {
      const { replacedLog: _saved, ...rest } = state;
      const replacedLog = await this.#replaced.newest(); // The operator may have deleted it.
      return { ...rest, ...(replacedLog !== undefined && { replacedLog }) };
    }
    await this.removeMembership(); // The join was never acknowledged.
    return undefined;
  }

  /** While locked, the keys cannot be read. */
  async isLocked(): Promise<boolean> {
    return (await this.#keyVault()).isLocked;
  }

  /** Returns false if the key is wrong. */
  async unlock(unlockKey: Uint8Array): Promise<boolean> {
    return (await this.#keyVault()).unlock(unlockKey);
  }

  /**
   * See `MemberFiles`. Crash-safe: everything stays readable until the last step, which replaces
   * one file.
   */
  setUnlockKey(unlockKey: Uint8Array | undefined): Promise<boolean> {
    return this.#keyChanges.run(() => this.#setUnlockKey(unlockKey));
  }

  async #setUnlockKey(unlockKey: Uint8Array | undefined): Promise<boolean> {
    const vault = await this.#keyVault();
    if (vault.isLockedBy(unlockKey)) return false;
    const wasOpen = vault.isLockedBy(undefined);
    if (wasOpen) {
      await vault.create();
      await this.#writeCredentials(await this.loadCredentials());
      await this.#raft?.keys.rewrite();
      await this.#tasks?.keys.rewrite();
    }
    await vault.lockWith(unlockKey);
    if (!unlockKey && this.#deferredCredentials) {
      await this.#writeCredentials(this.#deferredCredentials);
      this.#deferredCredentials = undefined;
    }
    return wasOpen;
  }

  /** For a joining manager that knows the unlock key. Call it before the first credentials are saved. */
  async startLocked(unlockKey: Uint8Array): Promise<void> {
    await mkdir(join(this.path, CERTIFICATES), { recursive: true, mode: 0o700 });
    await this.#keyChanges.run(async () => (await this.#keyVault()).createLocked(unlockKey));
  }

  /** Caches the promise, so that concurrent callers share one vault. */
  #keyVault(): Promise<KeyVault> {
    const path = join(this.path, CERTIFICATES, VAULT);
    return (this.#vault ??= KeyVault.open(path, (count) => realEntropy.bytes(count)));
  }

  async save(state: NodeState): Promise<void> {
    await writeFileAtomically(join(this.path, "state.json"), formatNodeState(state), "secret");
  }

  /** Removes all membership files, `state.json` last. */
  async removeMembership(): Promise<void> {
    await this.#tryLock();
    const path = join(this.path, "state.json");
    const text = await readFileIfExists(path);
    try {
      // After a crash from here on, the next start cleans up as it does after an interrupted join.
      if (text !== undefined) await this.save({ ...parseNodeState(text, path), phase: "joining" });
    } catch (error) {
      // On a full disk, or with a damaged file, a node that is interrupted here has to leave again.
      if (!(error instanceof OperationalError)) throw error;
    }
    await this.#removeManagerFiles();
    for (const name of [...MEMBERSHIP_FOLDERS, PULLED_IMAGES, BUILDS, BACKUP_CACHE, SAVED_LOGS]) {
      await rm(join(this.path, name), { recursive: true, force: true });
    }
    await rm(path, { force: true });
    await syncDirectory(this.path);
    this.#vault = undefined;
    this.#raft = undefined;
    this.#tasks = undefined;
  }

  async loadCredentials(): Promise<NodeCredentials> {
    return readCredentials(join(this.path, CERTIFICATES), await this.#keyVault());
  }

  /**
   * A worker must start without the unlock key, which protects the raft log until that is removed.
   * So a demoted manager's worker certificate is stored only by `setUnlockKey(undefined)`.
   */
  saveCredentials(credentials: NodeCredentials): Promise<void> {
    return this.#keyChanges.run(async () => {
      const needsKey = !(await this.#keyVault()).isLockedBy(undefined);
      const isDeferred = needsKey && roleOf(credentials.certificate) === NodeRole.WORKER;
      this.#deferredCredentials = isDeferred ? credentials : undefined;
      if (!isDeferred) await this.#writeCredentials(credentials);
    });
  }

  async #writeCredentials(credentials: NodeCredentials): Promise<void> {
    const folder = join(this.path, CERTIFICATES);
    const vault = await this.#keyVault();
    await this.#keepManagerCredentials(credentials);
    await writeCredentials(folder, vault, credentials);
    await syncDirectory(this.path);
  }

  /**
   * A worker certificate may arrive before the log is archived, and the archive needs the
   * manager's.
   */
  async #keepManagerCredentials(next: NodeCredentials): Promise<void> {
    if (roleOf(next.certificate) === NodeRole.MANAGER) return;
    if (!(await exists(join(this.path, RAFT)))) return;
    const last = await this.loadCredentials();
    if (roleOf(last.certificate) !== NodeRole.MANAGER) return;
    const folder = join(this.path, CERTIFICATES, FORMER_MANAGER);
    await writeCredentials(folder, await this.#keyVault(), last);
  }

  /** Returns the node's most recent manager credentials. */
  async #managerCredentials(): Promise<NodeCredentials> {
    const folder = join(this.path, CERTIFICATES, FORMER_MANAGER);
    const credentials = await this.loadCredentials();
    if (roleOf(credentials.certificate) === NodeRole.MANAGER) return credentials;
    return (await exists(folder)) ? readCredentials(folder, await this.#keyVault()) : credentials;
  }

  #removeManagerCredentials(): Promise<void> {
    return rm(join(this.path, CERTIFICATES, FORMER_MANAGER), { recursive: true, force: true });
  }

  /** See `MemberFiles`. Logs a warning if it truncates a torn write. */
  async openRaft({
    mustExist,
    log,
  }: {
    readonly mustExist: boolean;
    readonly log: Log;
  }): Promise<Storage> {
    const options = await this.#keysOptions(LOG_KEYS);
    const storage = await openLevelStorage(join(this.path, RAFT), {
      create: !mustExist,
      remedy: RAFT_LOG.remedy,
      incompressible: true,
      onTorn: ({ file, offset, bytes }) =>
        log.warn("truncated an incomplete record at the end of the raft log", {
          path: join(this.path, RAFT, file),
          offset,
          bytes,
        }),
    });
    this.#raft = await openEncrypted(storage, options);
    return this.#raft.storage;
  }

  /** Encrypts the open log and the open journal with new data keys. */
  async rotateDataKeys(): Promise<void> {
    await this.#raft?.storage.rotate();
    await this.#tasks?.storage.rotate();
  }

  /** Removes the raft log atomically. */
  async removeRaftLog(): Promise<void> {
    this.#raft = undefined;
    const trash = join(this.path, RAFT_TRASH);
    await rm(trash, { recursive: true, force: true });
    await rename(join(this.path, RAFT), trash);
    await syncDirectory(this.path);
    await rm(join(this.path, CERTIFICATES, LOG_KEYS), { force: true });
    await this.#removeManagerCredentials();
    await rm(trash, { recursive: true, force: true });
    await this.#removeManagerFiles();
  }

  /** These folders may be older than the node, and hold the user's files. */
  async #removeManagerFiles(): Promise<void> {
    const blobs = this.openBlobs();
    for (const digest of await blobs.list()) await blobs.remove(digest);
    await rmdir(join(this.path, IMAGES)).catch(() => undefined);
    await new HistoryDirectory(join(this.path, HISTORY)).removeAll();
  }

  openBlobs(): BlobFiles {
    return new BlobDirectory(join(this.path, IMAGES));
  }

  /** See `MemberFiles`. */
  archiveRaftLog(archivedState: NodeState, next: NodeState): Promise<string> {
    return this.#keyChanges.run(async () => {
      const options = await this.#keysOptions(LOG_KEYS);
      const keys = await DataKeys.open(options, false);
      this.#raft = undefined;
      const certificates = await this.#replaced.begin(archivedState);
      const copy = await options.vault.copyTo(join(certificates, VAULT));
      await writeCredentials(certificates, copy, await this.#managerCredentials());
      await keys.copyTo(join(certificates, LOG_KEYS), copy);
      await this.save(next);
      // A worker would never expire or purge the kept logs.
      await new HistoryDirectory(join(this.path, HISTORY)).removeAll();
      const folder = await this.#replaced.moveLog();
      await rm(options.path, { force: true });
      await this.#removeManagerCredentials();
      return folder;
    });
  }

  /**
   * Restores the newest archived log and its manager credentials. Saves `nextState` with that log's
   * raft id, marked to force a new cluster at the next start.
   */
  restoreReplaced(nextState: NodeState): Promise<void> {
    return this.#keyChanges.run(async () => {
      const certificates = await this.#replaced.certificates();
      if (certificates !== undefined) await this.#copyTaskKeys(certificates);
      this.#vault = undefined;
      this.#tasks = undefined;
      const { raftId } = await this.#replaced.restore();
      const { replacedLog: _replacedLog, ...state } = nextState;
      await this.save({
        ...state,
        ...(raftId !== undefined && { raftId }),
        forcesNewCluster: true,
      });
      await this.#replaced.removeNewest();
    });
  }

  /**
   * A restore replaces `certificates/` but keeps the journal, so the journal's keys are copied
   * first.
   */
  async #copyTaskKeys(certificates: string): Promise<void> {
    const options = await this.#keysOptions(TASK_KEYS);
    if (!(await exists(options.path))) return;
    const keys = await DataKeys.open(options, false);
    const vault = await KeyVault.open(join(certificates, VAULT), options.randomBytes);
    vault.unlockWithKeyOf(options.vault);
    // A worker cannot open a locked vault. The keys then stay in plaintext until it is unlocked.
    await keys.copyTo(join(certificates, TASK_KEYS), vault);
  }

  async openTasks(): Promise<Storage> {
    const options = await this.#keysOptions(TASK_KEYS);
    const settings = { create: true, remedy: TASK_JOURNAL.remedy, incompressible: true };
    const open = (): Promise<Storage> => openLevelStorage(join(this.path, TASKS), settings);
    const storage = await this.#reserve.openStorage(open);
    this.#tasks = await openEncrypted(storage, options);
    return this.#tasks.storage;
  }

  canReopen(): Promise<boolean> {
    return hasRoomToReopen(this.path, [RAFT, TASKS]);
  }

  async #keysOptions(name: typeof LOG_KEYS | typeof TASK_KEYS): Promise<DataKeysOptions> {
    const directory = join(this.path, CERTIFICATES);
    await mkdir(directory, { recursive: true, mode: 0o700 });
    return {
      path: join(directory, name),
      store: name === LOG_KEYS ? RAFT_LOG : TASK_JOURNAL,
      vault: await this.#keyVault(),
      randomBytes: (count) => realEntropy.bytes(count),
    };
  }

  async #refuseLeftovers(): Promise<void> {
    const names = await readdir(this.path);
    const leftovers = MEMBERSHIP_FOLDERS.filter((name) => names.includes(name));
    if (leftovers.length === 0) return;
    throw new OperationalError(
      "dataLoss",
      `The state directory ${this.path} is incomplete: it contains ${leftovers.join(", ")}/ but no state.json. ` +
        "If this node was part of a cluster, restore state.json from a backup; otherwise remove the directory",
    );
  }
}
