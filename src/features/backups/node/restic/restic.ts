import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { OperationalError, errorCodeOf, messageOf } from "../../../../base/errors.ts";
import type { BackupSnapshot, RepositoryAccess } from "../../../../model/generated/types.ts";
import { MemoryFiles } from "../../../../system/real/child-inputs.ts";
import { JsonView } from "../../../../worker/engine/json-view.ts";
import { oldestFirst } from "../../core/sequence.ts";
import type { OnProgress, Repository, SaveOptions, SparedTimes } from "../../manager/seams.ts";
import { KILLED } from "./restic-errors.ts";
import { runRestic, type ResticCall } from "./run-restic.ts";

type OnMessage = (message: JsonView) => void;

/** A repository has one series of snapshots, whichever host and path they came from. */
const UNGROUPED = "--group-by=";

/** One restic repository. Reads take no lock, so they write nothing. */
export class Restic implements Repository {
  readonly #access: RepositoryAccess;
  readonly #cacheFlags: readonly string[];

  constructor(
    access: RepositoryAccess,
    { cacheDirectory }: { readonly cacheDirectory?: string } = {},
  ) {
    this.#access = access;
    this.#cacheFlags = cacheDirectory
      ? [`--cache-dir=${cacheDirectory}`, "--cleanup-cache"]
      : ["--no-cache"];
  }

  async snapshots(signal: AbortSignal): Promise<readonly BackupSnapshot[]> {
    const listed: JsonView[] = [];
    await this.#run({ args: ["snapshots", "--no-lock"] }, signal, (list) =>
      listed.push(...list.items()),
    );
    return snapshotsOf(listed);
  }

  create(signal: AbortSignal): Promise<void> {
    return this.#run({ args: ["init"] }, signal);
  }

  async addPassword(password: string, signal: AbortSignal): Promise<void> {
    const files = new MemoryFiles();
    try {
      await this.#runLocking(
        { args: ["key", "add", `--new-password-file=${await files.add(password)}`] },
        signal,
      );
    } finally {
      await files.close();
    }
  }

  /** Saves these entries of `directory` at the root of a new snapshot. */
  async save(
    directory: string,
    entries: readonly string[],
    { timeMs, tags, onProgress }: SaveOptions,
    signal: AbortSignal,
  ): Promise<BackupSnapshot> {
    const args = [...backupArguments(timeMs, tags), "--", ...entries];
    const saved = { id: "", timeMs, bytes: 0, tags };
    try {
      const call = { args, directory, isBackground: true, mayMissFiles: true };
      await this.#runLocking(call, signal, (message) => {
        const type = message.at("message_type").text();
        if (type === "status")
          onProgress(message.at("bytes_done").number(), message.at("total_bytes").number());
        if (type !== "summary") return;
        saved.id = message.at("snapshot_id").text();
        saved.bytes = message.at("total_bytes_processed").number();
      });
    } catch (error) {
      // Restic saves a snapshot even if it could not read some files.
      if (saved.id !== "") await this.forget(saved.id, signal);
      throw error;
    }
    if (saved.id === "") throw new OperationalError("dataLoss", "restic saved no snapshot");
    return saved;
  }

  saveEmpty(timeMs: number, tags: readonly string[], signal: AbortSignal): Promise<void> {
    // Restic needs a path. It records a device without reading it.
    return this.#runLocking({ args: [...backupArguments(timeMs, tags), "/dev/null"] }, signal);
  }

  forget(id: string, signal: AbortSignal): Promise<void> {
    return this.#runLocking({ args: ["forget", "--", id] }, signal);
  }

  /** Writes the entries at the snapshot's root into `target`. */
  restore(
    id: string,
    target: string,
    { include, onProgress }: { readonly include?: string; readonly onProgress?: OnProgress },
    signal: AbortSignal,
  ): Promise<void> {
    const args = [
      "restore",
      "--no-lock",
      "--sparse",
      // With SELinux, restic would fail to remove the label of a file that had none. The engine sets it.
      "--exclude-xattr=security.selinux",
      `--target=${target}`,
      ...(include ? [`--include=${include}`] : []),
      "--",
      id,
    ];
    return this.#run({ args }, signal, (message) => {
      if (message.at("total_bytes").exists)
        onProgress?.(message.at("bytes_restored").number(), message.at("total_bytes").number());
    });
  }

  /** Yields the contents of one file. */
  dump(id: string, path: string, signal: AbortSignal): AsyncGenerator<Buffer> {
    return runRestic(
      this.#access,
      { args: [...this.#cacheFlags, "dump", "--no-lock", "--", id, path] },
      signal,
    );
  }

  async prune(keep: string, signal: AbortSignal, spare: SparedTimes = () => []): Promise<void> {
    const policy = [UNGROUPED, ...keep.split(",").map((rule) => `--keep-${rule}`)];
    const groups: JsonView[] = [];
    await this.#run({ args: ["forget", "--dry-run", "--no-lock", ...policy] }, signal, (list) =>
      groups.push(...list.items()),
    );
    const listed = (key: string): JsonView[] => groups.flatMap((group) => group.at(key).items());
    const sparedMs = spare(snapshotsOf([...listed("keep"), ...listed("remove")]));
    const ids = snapshotsOf(listed("remove")).flatMap(({ id, timeMs }) =>
      sparedMs.includes(timeMs) ? [] : id,
    );
    if (ids.length === 0) return;
    await this.#runLocking({ args: ["forget", "--", ...ids] }, signal);
    // Restic 0.18 succeeds although it could not delete a snapshot. `--prune` would delete its data.
    const left = (await this.snapshots(signal)).find(({ id }) => ids.includes(id));
    if (left)
      throw new OperationalError(
        "failedPrecondition",
        `${this.#access.url} still has the expired backup ${left.id.slice(0, 8)}: allow deletions below snapshots/`,
      );
    await this.#runLocking({ args: ["prune"], isBackground: true }, signal);
  }

  removeUnused(signal: AbortSignal): Promise<void> {
    // Source: restic's manual, "Recovering from 'no free space' errors".
    return this.#runLocking({ args: ["prune", "--max-repack-size=0"], isBackground: true }, signal);
  }

  verify(percent: number, signal: AbortSignal): Promise<void> {
    const part = percent < 100 ? `--read-data-subset=${percent}%` : "--read-data";
    return this.#run({ args: ["check", "--no-lock", part], isBackground: true }, signal);
  }

  /** A killed restic leaves its lock. `unlock` removes those of this host's dead processes, and expired ones. */
  async #runLocking(call: ResticCall, signal: AbortSignal, onMessage?: OnMessage): Promise<void> {
    try {
      await this.#run(call, signal, onMessage);
    } catch (error) {
      const isKilled = messageOf(error) === KILLED;
      if (!isKilled && errorCodeOf(error) !== "aborted") throw error;
      await this.#run({ args: ["unlock"] }, signal);
      if (isKilled) throw error;
      await this.#run(call, signal, onMessage);
    }
  }

  async #run(call: ResticCall, signal: AbortSignal, onMessage?: OnMessage): Promise<void> {
    const args = ["--json", ...this.#cacheFlags, ...call.args];
    const input = Readable.from(runRestic(this.#access, { ...call, args }, signal));
    for await (const line of createInterface({ input })) onMessage?.(JsonView.parse(line));
  }
}

function backupArguments(timeMs: number, tags: readonly string[]): readonly string[] {
  const time = new Date(timeMs).toISOString().replace("T", " ").slice(0, -1);
  return ["backup", UNGROUPED, `--time=${time}`, ...tags.map((tag) => `--tag=${tag}`)];
}

/** Returns them oldest first. */
function snapshotsOf(listed: readonly JsonView[]): readonly BackupSnapshot[] {
  return oldestFirst(
    listed.map((each) => ({
      id: each.at("id").text(),
      timeMs: Date.parse(each.at("time").text()),
      bytes: each.at("summary", "total_bytes_processed").number(),
      tags: each
        .at("tags")
        .items()
        .map((tag) => tag.text()),
    })),
  );
}
