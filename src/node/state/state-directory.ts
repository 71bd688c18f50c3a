import { mkdir, readdir, rename, rm } from "node:fs/promises";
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
import { openEncrypted, type EncryptedStore } from "./encrypted-store.ts";
import { KeyVault } from "./key-vault.ts";
import { ReplacedLogs } from "./replaced-logs.ts";
import { formatNodeState, parseNodeState, type NodeState } from "./state-file.ts";

const CERTIFICATES = "certificates";
const RAFT = "raft";
const TASKS = "tasks";
const LOG_KEYS = "raft-keys.json";
const TASK_KEYS = "task-keys.json";
const VAULT = "vault.json";
/** Credentials of a manager that has a worker's certificate by now, until its raft log is removed or set aside. */
const FORMER_MANAGER = "former-manager";
/** A log that is being removed: what is left of it in a crash is no damaged log. */
const RAFT_GONE = "raft.gone";
/** What membership leaves behind; the agent's own database is emptied by the agent. */
const OF_MEMBERSHIP = [CERTIFICATES, RAFT, TASKS, "replaced"] as const;

/**
 * A node's files: `state.json` (the commit point), `certificates/`, `raft/` (a manager's log), `tasks/` (the agent's
 * journal), `replaced/` (logs of clusters that a forced one replaced), `lock/`. Log and journal are encrypted with the
 * keys in `certificates/raft-keys.json` and `task-keys.json`; once the swarm has locked its managers these and the
 * node's own key are sealed with what is in `certificates/vault.json`. One daemon at a time, and the kernel sees to
 * that: a database is locked as long as its process lives, whichever way that ends.
 */
export class StateDirectory {
  readonly path: string;
  #lock: DirectoryLock | undefined;
  #raft: EncryptedStore | undefined;
  #tasks: EncryptedStore | undefined;
  #vault: Promise<KeyVault> | undefined;
  /** New credentials must not be overwritten with what was read before them. */
  readonly #turns = new SerialQueue();
  readonly #replaced: ReplacedLogs;

  private constructor(path: string) {
    this.path = path;
    this.#replaced = new ReplacedLogs(path);
  }

  /** Takes the directory for this process. Refused while another daemon has it. */
  static async open(path: string): Promise<StateDirectory> {
    const directory = new StateDirectory(path);
    await directory.#tryLock(); // `load` tries again.
    return directory;
  }

  /** Without a lock where the disk is full, as that takes some room. */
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
    this.#lock = await lockDirectory(this.path);
  }

  async close(): Promise<void> {
    await this.#lock?.release();
  }

  /** What this node is part of; undefined where it is in no cluster. Cleans up after a join that was cut short. */
  async load(): Promise<NodeState | undefined> {
    await this.#takeLock();
    await rm(join(this.path, RAFT_GONE), { recursive: true, force: true });
    await this.#replaced.recover();
    const path = join(this.path, "state.json");
    const text = await readFileIfExists(path);
    if (text === undefined) {
      await this.#refuseLeftovers();
      return undefined;
    }
    const state = parseNodeState(text, path);
    if (state.phase === "member") {
      const { replacedLog: _saved, ...rest } = state;
      const replacedLog = await this.#replaced.newest(); // It may have been removed by hand.
      return { ...rest, ...(replacedLog !== undefined && { replacedLog }) };
    }
    await this.forget(); // Nobody was told yet that it had joined.
    return undefined;
  }

  /** This node's keys are of no use until `unlock` has succeeded. */
  async isLocked(): Promise<boolean> {
    return (await this.#keyVault()).isLocked;
  }

  /** False where the key is not the one that this node was locked with. */
  async unlock(unlockKey: Uint8Array): Promise<boolean> {
    return (await this.#keyVault()).unlock(unlockKey);
  }

  /**
   * From now on this node starts only with `unlockKey`, or without any where it is undefined. Until the
   * last step everything can be read as before, and that step is one file. True where it was open before.
   */
  setUnlockKey(unlockKey: Uint8Array | undefined): Promise<boolean> {
    return this.#turns.run(() => this.#setUnlockKey(unlockKey));
  }

  async #setUnlockKey(unlockKey: Uint8Array | undefined): Promise<boolean> {
    const vault = await this.#keyVault();
    if (vault.isLockedBy(unlockKey)) return false;
    const wasOpen = vault.isLockedBy(undefined);
    if (wasOpen) {
      await vault.make();
      await this.#writeCredentials(await this.loadCredentials());
      await this.#raft?.keys.rewrite();
      await this.#tasks?.keys.rewrite();
    }
    await vault.lockWith(unlockKey);
    return wasOpen;
  }

  /** One for all who ask, also while it is being read. */
  #keyVault(): Promise<KeyVault> {
    const path = join(this.path, CERTIFICATES, VAULT);
    return (this.#vault ??= KeyVault.open(path, (count) => realEntropy.bytes(count)));
  }

  async save(state: NodeState): Promise<void> {
    await writeFileAtomically(join(this.path, "state.json"), formatNodeState(state), "secret");
  }

  /** Removes everything of this node's membership; the commit point last, but first it says so. */
  async forget(): Promise<void> {
    await this.#tryLock();
    const path = join(this.path, "state.json");
    const text = await readFileIfExists(path);
    try {
      // Cut short from here on it is cleaned up at the next start, like a join that was cut short.
      if (text !== undefined) await this.save({ ...parseNodeState(text, path), phase: "joining" });
    } catch (error) {
      // On a full disk, or with a damaged file, a node that is interrupted here has to leave again.
      if (!(error instanceof OperationalError)) throw error;
    }
    for (const name of OF_MEMBERSHIP) {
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

  saveCredentials(credentials: NodeCredentials): Promise<void> {
    return this.#turns.run(() => this.#writeCredentials(credentials));
  }

  async #writeCredentials(credentials: NodeCredentials): Promise<void> {
    const folder = join(this.path, CERTIFICATES);
    const vault = await this.#keyVault();
    await this.#keepManagerCredentials(credentials);
    await writeCredentials(folder, vault, credentials);
    await syncDirectory(this.path);
  }

  /** A worker's certificate may arrive before the log is set aside, which needs the manager's. */
  async #keepManagerCredentials(next: NodeCredentials): Promise<void> {
    if (roleOf(next.certificate) === NodeRole.MANAGER) return;
    if (!(await exists(join(this.path, RAFT)))) return;
    const last = await this.loadCredentials();
    if (roleOf(last.certificate) !== NodeRole.MANAGER) return;
    const folder = join(this.path, CERTIFICATES, FORMER_MANAGER);
    await writeCredentials(folder, await this.#keyVault(), last);
  }

  /** What this node's manager was certified with last. */
  async #managerCredentials(): Promise<NodeCredentials> {
    const folder = join(this.path, CERTIFICATES, FORMER_MANAGER);
    const credentials = await this.loadCredentials();
    if (roleOf(credentials.certificate) === NodeRole.MANAGER) return credentials;
    return (await exists(folder)) ? readCredentials(folder, await this.#keyVault()) : credentials;
  }

  #forgetManagerCredentials(): Promise<void> {
    return rm(join(this.path, CERTIFICATES, FORMER_MANAGER), { recursive: true, force: true });
  }

  /** A manager's log. One that was begun must be there, whole; what a crash cut short is told. */
  async openRaft({ begun, log }: { readonly begun: boolean; readonly log: Log }): Promise<Storage> {
    const options = await this.#keysOptions(LOG_KEYS);
    const storage = await openLevelStorage(join(this.path, RAFT), {
      create: !begun,
      remedy: RAFT_LOG.remedy,
      incompressible: true,
      reserve: true,
      onTorn: ({ file, offset, bytes }) =>
        log.warn("dropped what a crash had cut short at the end of the raft log", {
          path: join(this.path, RAFT, file),
          index: offset,
          count: bytes,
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

  /** Removes a manager's log, at one stroke as far as a crash can tell. */
  async forgetRaft(): Promise<void> {
    this.#raft = undefined;
    const gone = join(this.path, RAFT_GONE);
    await rm(gone, { recursive: true, force: true });
    await rename(join(this.path, RAFT), gone);
    await syncDirectory(this.path);
    await rm(join(this.path, CERTIFICATES, LOG_KEYS), { force: true });
    await this.#forgetManagerCredentials();
    await rm(gone, { recursive: true, force: true });
  }

  /** See `MemberFiles`. */
  setRaftAside(kept: NodeState, next: NodeState): Promise<string> {
    return this.#turns.run(async () => {
      const options = await this.#keysOptions(LOG_KEYS);
      const keys = await DataKeys.open(options, false);
      this.#raft = undefined;
      const certificates = await this.#replaced.begin(kept);
      const copy = await options.vault.copyTo(join(certificates, VAULT));
      await writeCredentials(certificates, copy, await this.#managerCredentials());
      await keys.copyTo(join(certificates, LOG_KEYS), copy);
      await this.save(next);
      const folder = await this.#replaced.takeLog();
      await rm(options.path, { force: true });
      await this.#forgetManagerCredentials();
      return folder;
    });
  }

  /**
   * Makes this node the manager again that it was when its log was set aside. It forces a new cluster when it starts
   * next; `alone` is its state for that, but for what belongs to the log.
   */
  restoreReplaced(alone: NodeState): Promise<void> {
    return this.#turns.run(async () => {
      const certificates = await this.#replaced.certificates();
      if (certificates !== undefined) await this.#copyTaskKeys(certificates);
      this.#vault = undefined;
      this.#tasks = undefined;
      const { raftId } = await this.#replaced.putBack();
      const { replacedLog: _gone, ...state } = alone;
      await this.save({
        ...state,
        ...(raftId !== undefined && { raftId }),
        forcesNewCluster: true,
      });
      await this.#replaced.forgetNewest();
    });
  }

  /** The journal stays where it is when certificates are exchanged, so its keys are put beside the new ones first. */
  async #copyTaskKeys(certificates: string): Promise<void> {
    const options = await this.#keysOptions(TASK_KEYS);
    if (!(await exists(options.path))) return;
    const keys = await DataKeys.open(options, false);
    const vault = await KeyVault.open(join(certificates, VAULT), options.draw);
    vault.unlockLike(options.vault);
    // A worker cannot open a locked vault: then they are in clear, as on its disk before, until it is unlocked.
    await keys.copyTo(join(certificates, TASK_KEYS), vault);
  }

  /** The agent's journal: its tasks, and where the managers are. */
  async openTasks(): Promise<Storage> {
    const options = await this.#keysOptions(TASK_KEYS);
    const storage = await openLevelStorage(join(this.path, TASKS), {
      create: true,
      remedy: TASK_JOURNAL.remedy,
      incompressible: true,
    });
    this.#tasks = await openEncrypted(storage, options);
    return this.#tasks.storage;
  }

  async #keysOptions(name: typeof LOG_KEYS | typeof TASK_KEYS): Promise<DataKeysOptions> {
    const directory = join(this.path, CERTIFICATES);
    await mkdir(directory, { recursive: true, mode: 0o700 });
    return {
      path: join(directory, name),
      store: name === LOG_KEYS ? RAFT_LOG : TASK_JOURNAL,
      vault: await this.#keyVault(),
      draw: (count) => realEntropy.bytes(count),
    };
  }

  async #refuseLeftovers(): Promise<void> {
    const names = await readdir(this.path);
    const left = OF_MEMBERSHIP.filter((name) => names.includes(name));
    if (left.length === 0) return;
    throw new OperationalError(
      "dataLoss",
      `The state directory ${this.path} is half-written: it has ${left.join(", ")}/ but no state.json. ` +
        "If this node was part of a cluster, restore state.json from a backup; otherwise remove the directory",
    );
  }
}
