import { mkdir, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError } from "../../base/errors.ts";
import {
  exists,
  readFileIfExists,
  syncDirectory,
  writeFileAtomically,
} from "../../system/real/files.ts";
import { formatNodeState, parseNodeState, type NodeState } from "./state-file.ts";

const FOLDER = "replaced";
/** Staging folder, renamed once the archive is complete. */
const STAGING = "replaced.new";
export const REMOVED_SUFFIX = "-removed";
const CERTIFICATES = "certificates";
/** Holds the previous certificates during a restore. */
const OLD_CERTIFICATES = "certificates.old";
export const LOG_KEYS = "raft-keys.json";
const RAFT = "raft";
const STATE = "state.json";
/** Limits disk use: each archive is a full raft log. */
const MAX_ARCHIVES = 2;

/**
 * Archives the logs of replaced clusters in `replaced/<epoch of the newer cluster>/`, and those of
 * removed members in `replaced/<epoch>-removed/`. Each archive has everything needed to restore the
 * manager: log, keys, certificate and state.
 */
export class ReplacedLogs {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  /**
   * Starts an archive and returns the folder for its certificates and keys. A crash before
   * the node's state has lost its raft id discards it.
   */
  async begin(state: NodeState): Promise<string> {
    const folder = join(this.#root, STAGING);
    await rm(folder, { recursive: true, force: true });
    const certificates = join(folder, CERTIFICATES);
    await mkdir(certificates, { recursive: true, mode: 0o700 });
    await writeFileAtomically(join(folder, STATE), formatNodeState(state), "secret");
    return certificates;
  }

  /** Moves the closed log into the archive and returns the archive's folder. */
  async moveLog(): Promise<string> {
    await rename(join(this.#root, RAFT), join(this.#root, STAGING, RAFT));
    await syncDirectory(join(this.#root, STAGING));
    return this.#finish();
  }

  /** Completes or rolls back an operation that a crash interrupted. */
  async recover(): Promise<void> {
    const [current, former] = [join(this.#root, CERTIFICATES), join(this.#root, OLD_CERTIFICATES)];
    if ((await exists(former)) && !(await exists(current))) await rename(former, current);
    await rm(former, { recursive: true, force: true });
    if (await exists(join(this.#root, STAGING, RAFT))) await this.#finish();
    else if (await this.#awaitsLog()) await this.moveLog();
    else await rm(join(this.#root, STAGING), { recursive: true, force: true });
  }

  /** True if only `moveLog` remains. The log's keys are the last file to be staged. */
  async #awaitsLog(): Promise<boolean> {
    if (!(await exists(join(this.#root, STAGING, CERTIFICATES, LOG_KEYS)))) return false;
    const path = join(this.#root, STATE);
    const text = await readFileIfExists(path);
    if (text === undefined || parseNodeState(text, path).raftId !== undefined) return false;
    return exists(join(this.#root, RAFT));
  }

  /** Returns the folder of the newest archive, if any. */
  async newest(): Promise<string | undefined> {
    const name = (await this.#names()).at(-1);
    return name === undefined ? undefined : join(this.#root, FOLDER, name);
  }

  /** Returns the newest archive's certificate folder, or undefined once `restore` has moved it. */
  async certificates(): Promise<string | undefined> {
    const folder = await this.newest();
    if (folder === undefined) return undefined;
    const path = join(folder, CERTIFICATES);
    return (await exists(path)) ? path : undefined;
  }

  /**
   * Restores the newest log and its certificates, and returns the state for the caller to save.
   * After a crash before that save, the log is archived again once its old epoch is detected.
   */
  async restore(): Promise<NodeState> {
    const folder = await this.newest();
    if (folder === undefined) {
      throw new OperationalError("notFound", `${join(this.#root, FOLDER)} contains no log`);
    }
    const path = join(folder, STATE);
    const state = parseNodeState((await readFileIfExists(path)) ?? "", path);
    if (await exists(join(folder, RAFT))) {
      await rm(join(this.#root, RAFT), { recursive: true, force: true });
      await rename(join(folder, RAFT), join(this.#root, RAFT));
    }
    if (await exists(join(folder, CERTIFICATES))) {
      await rename(join(this.#root, CERTIFICATES), join(this.#root, OLD_CERTIFICATES));
      await rename(join(folder, CERTIFICATES), join(this.#root, CERTIFICATES));
      await rm(join(this.#root, OLD_CERTIFICATES), { recursive: true, force: true });
    }
    await syncDirectory(this.#root);
    return state;
  }

  /** Call after `restore`, once the state is saved. */
  async removeNewest(): Promise<void> {
    const folder = await this.newest();
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  }

  async #finish(): Promise<string> {
    const path = join(this.#root, STAGING, STATE);
    const { seenEpoch = 0, wasRemoved } = parseNodeState(
      (await readFileIfExists(path)) ?? "",
      path,
    );
    const folder = join(this.#root, FOLDER, `${seenEpoch}${wasRemoved ? REMOVED_SUFFIX : ""}`);
    await mkdir(join(this.#root, FOLDER), { recursive: true, mode: 0o700 });
    await rm(folder, { recursive: true, force: true });
    await rename(join(this.#root, STAGING), folder);
    await syncDirectory(join(this.#root, FOLDER));
    await syncDirectory(this.#root);
    for (const old of (await this.#names()).slice(0, -MAX_ARCHIVES)) {
      await rm(join(this.#root, FOLDER, old), { recursive: true, force: true });
    }
    return folder;
  }

  /** Oldest first. */
  async #names(): Promise<readonly string[]> {
    const folder = join(this.#root, FOLDER);
    const names = (await exists(folder)) ? await readdir(folder) : [];
    return names
      .filter((name) => /^\d+$/.test(name.replace(REMOVED_SUFFIX, "")))
      .sort((a, b) => Number.parseInt(a) - Number.parseInt(b) || a.length - b.length);
  }
}
