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
/** Not complete until it is renamed. */
const UNFINISHED = "replaced.new";
const CERTIFICATES = "certificates";
/** Certificates that are being exchanged for those of a log that is put back. */
const FORMER = "certificates.old";
const RAFT = "raft";
const STATE = "state.json";
/** Each may be as large as the swarm's whole log. */
const MAX_KEPT = 2;

/**
 * Logs of clusters that were replaced by one that was forced later, in `replaced/<epoch of the newer one>/` of the
 * state directory. Each has what the manager needs to go on from it: log, keys, certificate and state.
 */
export class ReplacedLogs {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  /**
   * Begins to keep the log of `state`; returns the folder for the certificates and keys that belong to it. Until
   * `takeLog` has been called a crash undoes this.
   */
  async begin(state: NodeState): Promise<string> {
    const folder = join(this.#root, UNFINISHED);
    await rm(folder, { recursive: true, force: true });
    const certificates = join(folder, CERTIFICATES);
    await mkdir(certificates, { recursive: true, mode: 0o700 });
    await writeFileAtomically(join(folder, STATE), formatNodeState(state), "secret");
    return certificates;
  }

  /** Moves the closed log from its place; returns the folder that it is in from now on. */
  async takeLog(): Promise<string> {
    await rename(join(this.#root, RAFT), join(this.#root, UNFINISHED, RAFT));
    await syncDirectory(join(this.#root, UNFINISHED));
    return this.#finish();
  }

  /** Completes or undoes what a crash interrupted. */
  async recover(): Promise<void> {
    const [current, former] = [join(this.#root, CERTIFICATES), join(this.#root, FORMER)];
    if ((await exists(former)) && !(await exists(current))) await rename(former, current);
    await rm(former, { recursive: true, force: true });
    if (await exists(join(this.#root, UNFINISHED, RAFT))) await this.#finish();
    else await rm(join(this.#root, UNFINISHED), { recursive: true, force: true });
  }

  /** Folder of the newest one; undefined where none is kept. */
  async newest(): Promise<string | undefined> {
    const name = (await this.#names()).at(-1);
    return name === undefined ? undefined : join(this.#root, FOLDER, name);
  }

  /** Folder of the certificates that `putBack` exchanges for the present ones; undefined once that is done. */
  async certificates(): Promise<string | undefined> {
    const folder = await this.newest();
    if (folder === undefined) return undefined;
    const path = join(folder, CERTIFICATES);
    return (await exists(path)) ? path : undefined;
  }

  /**
   * Puts the newest log back with its certificates and returns its state, which is to be saved next: a crash before
   * that leaves an old log in place, which is kept again when its epoch is noticed.
   */
  async putBack(): Promise<NodeState> {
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
      await rename(join(this.#root, CERTIFICATES), join(this.#root, FORMER));
      await rename(join(folder, CERTIFICATES), join(this.#root, CERTIFICATES));
      await rm(join(this.#root, FORMER), { recursive: true, force: true });
    }
    await syncDirectory(this.#root);
    return state;
  }

  /** Removes the newest one, which was put back. */
  async forgetNewest(): Promise<void> {
    const folder = await this.newest();
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  }

  async #finish(): Promise<string> {
    const path = join(this.#root, UNFINISHED, STATE);
    const { seenEpoch = 0 } = parseNodeState((await readFileIfExists(path)) ?? "", path);
    const folder = join(this.#root, FOLDER, String(seenEpoch));
    await mkdir(join(this.#root, FOLDER), { recursive: true, mode: 0o700 });
    await rm(folder, { recursive: true, force: true });
    await rename(join(this.#root, UNFINISHED), folder);
    await syncDirectory(join(this.#root, FOLDER));
    await syncDirectory(this.#root);
    for (const old of (await this.#names()).slice(0, -MAX_KEPT)) {
      await rm(join(this.#root, FOLDER, old), { recursive: true, force: true });
    }
    return folder;
  }

  /** Oldest first. */
  async #names(): Promise<readonly string[]> {
    const folder = join(this.#root, FOLDER);
    const names = (await exists(folder)) ? await readdir(folder) : [];
    return names.filter((name) => /^\d+$/.test(name)).sort((a, b) => Number(a) - Number(b));
  }
}
