import { must } from "../../src/base/assert.ts";
import { KeyVault } from "../../src/node/state/key-vault.ts";
import { RAFT_LOG } from "../../src/node/state/data-keys.ts";
import { openEncrypted } from "../../src/node/state/encrypted-store.ts";
import type { MemberFiles } from "../../src/node/state/member-files.ts";
import {
  formatNodeState,
  parseNodeState,
  type NodeState,
} from "../../src/node/state/state-file.ts";
import type { NodeCredentials } from "../../src/rpc/credentials.ts";
import type { EncryptedStorage } from "../../src/system/storage/encrypted-storage.ts";
import type { Storage } from "../../src/system/storage/storage.ts";
import { keyFiles } from "./key-files.ts";
import type { SimMachine } from "./machine.ts";
import type { SimProcess } from "./process.ts";
import type { BlobFiles } from "../../src/system/storage/blob-files.ts";
import { blobsOf } from "./blobs.ts";

const STATE = "state.json";
const CREDENTIALS = "credentials";
const LOG_KEYS = "log keys";

/** A state directory on a machine's simulated disks, opened by one process. */
export class SimFiles implements MemberFiles {
  readonly #machine: SimMachine;
  readonly #process: SimProcess;
  readonly #files: Storage;
  #raft: EncryptedStorage | undefined;
  /** A worker certificate may arrive before the log is archived. */
  #managerCredentials: Uint8Array | undefined;

  constructor(machine: SimMachine, process: SimProcess) {
    this.#machine = machine;
    this.#process = process;
    this.#files = machine.disk("files").openFiles(process);
  }

  /** Loads the membership, if present. Cleans up after an interrupted join. */
  async load(): Promise<{ state: NodeState; credentials: NodeCredentials } | undefined> {
    const text = await this.#read(STATE);
    if (text === undefined) return undefined;
    const state = parseNodeState(text, STATE);
    if (state.phase === "member") {
      const credentials = JSON.parse((await this.#read(CREDENTIALS)) ?? "{}") as NodeCredentials;
      return { state, credentials };
    }
    for (const name of ["raft", "tasks"]) this.#machine.disk(name).erase();
    return undefined;
  }

  async save(state: NodeState): Promise<void> {
    await this.#write(STATE, formatNodeState(state));
  }

  async saveCredentials(credentials: NodeCredentials): Promise<void> {
    await this.#write(CREDENTIALS, JSON.stringify(credentials));
  }

  async openRaft(): Promise<Storage> {
    this.#managerCredentials ??= this.#machine.disk("files").contents.get(CREDENTIALS);
    const { entropy } = this.#process;
    const randomBytes = (count: number): Uint8Array => entropy.bytes(count);
    const files = keyFiles(this.#files);
    const vault = await KeyVault.open("vault", randomBytes, files);
    const options = { path: LOG_KEYS, store: RAFT_LOG, vault, randomBytes, files };
    const raw = this.#machine.disk("raft").open(this.#process);
    return (this.#raft = (await openEncrypted(raw, options)).storage);
  }

  openBlobs(): BlobFiles {
    return blobsOf(this.#machine).open(this.#process);
  }

  async rotateDataKeys(): Promise<void> {
    await this.#raft?.rotate();
  }

  /** Simulated clusters do not use autolock. */
  async setUnlockKey(): Promise<boolean> {
    return Promise.resolve(false);
  }

  async removeRaftLog(): Promise<void> {
    this.#raft = undefined;
    this.#managerCredentials = undefined;
    this.#machine.disk("raft").erase();
    this.#machine.disk("files").erase(LOG_KEYS);
    blobsOf(this.#machine).contents.clear();
  }

  async archiveRaftLog(_kept: NodeState, next: NodeState): Promise<string> {
    const files = new Map(this.#machine.disk("files").contents);
    if (this.#managerCredentials) files.set(CREDENTIALS, this.#managerCredentials);
    this.#machine.archive = { raft: new Map(this.#machine.disk("raft").contents), files };
    await this.save(next);
    await this.removeRaftLog();
    return "replaced";
  }

  /** Makes the next start force a new cluster, from the archived log if this node is a worker. */
  async prepareForce({ replacedLog, ...state }: NodeState): Promise<void> {
    const isReplaced = state.raftId === undefined && replacedLog !== undefined;
    const raftId = isReplaced ? await this.#restoreReplaced() : state.raftId;
    await this.save({ ...state, ...(raftId !== undefined && { raftId }), forcesNewCluster: true });
  }

  /** Restores the archived log with its keys and certificate. Returns its Raft id. */
  async #restoreReplaced(): Promise<string | undefined> {
    const { raft, files } = must(this.#machine.archive, `${this.#machine.name} has no archive`);
    this.#machine.disk("raft").put(raft);
    this.#machine.disk("files").put(files);
    return (await this.load())?.state.raftId;
  }

  async forget(): Promise<void> {
    for (const name of ["files", "raft", "tasks"]) this.#machine.disk(name).erase();
  }

  /** Unencrypted, unlike the real journal, so that checkers can search it for secrets. */
  async openTasks(): Promise<Storage> {
    return this.#machine.disk("tasks").open(this.#process);
  }

  async #read(name: string): Promise<string | undefined> {
    const bytes = await this.#files.get(name);
    return bytes === undefined ? undefined : new TextDecoder().decode(bytes);
  }

  /** Atomic and durable, like writing a temporary file and renaming it. */
  async #write(name: string, text: string): Promise<void> {
    const value = new TextEncoder().encode(text);
    await this.#files.batch([{ type: "put", key: name, value }], { sync: true });
  }
}
