import type { Conversion, Task } from "../../../model/generated/types.ts";
import type { Directory } from "../../../model/labels/schema/volume-types.ts";
import type { DirectoryTarget } from "../volumes/directory-target.ts";

export interface ConversionCall extends Directory {
  readonly staging: string;
  readonly onProgress: (copiedBytes: number) => void;
  readonly signal: AbortSignal;
}

/** The pool's side of a conversion. */
export interface PoolEntry {
  /** Location of the staged copy. */
  readonly target: DirectoryTarget | undefined;
  /** Throttles the first pass, so that the pool's standby keeps up. */
  paced(archive: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>;
  /** Called between the two passes. */
  untilStopped(): Promise<unknown>;
  /** Turns the staged copy into the volume. */
  publish(): Promise<void>;
}

/** The files that a conversion, move or restore has renamed. */
export interface OldFiles {
  /** Returns the paths for all converted volumes, and for the directories `names`. */
  list(names: readonly string[], signal: AbortSignal): Promise<readonly Directory[]>;
  measure(path: string, signal: AbortSignal): Promise<number>;
  /** `path` must come from `list`. Throws if a container uses it. */
  remove(path: string, signal: AbortSignal): Promise<void>;
}

/** Converts a host's paths to volumes and back: see src/model/task/origins.ts. Every method can be repeated. */
export interface EngineOrigins {
  readonly oldFiles: OldFiles;
  /** Throws if `convert` would fail. Unless `pathHasData`, an existing volume is newer than the path. */
  checkConvert(
    directory: Directory,
    pathHasData: boolean,
    signal: AbortSignal,
    checksRoom?: boolean,
  ): Promise<Conversion>;
  /** Copies the path to the volume `name`, and replaces it by a link. Returns where the original is, or "". */
  convert(call: ConversionCall): Promise<string>;
  /** Like `convert`, with the two passes of a move. The original leaves the project's folder. */
  convertInto(call: ConversionCall, entry: PoolEntry): Promise<string>;
  /** Throws if `putBack` would fail. */
  checkPutBack(volume: Directory, signal: AbortSignal): Promise<Conversion>;
  /** Copies the volume `name` to the path. The volume stays. */
  putBack(call: ConversionCall): Promise<void>;
  /**
   * Throws if a converted volume of the task is older than its path. Replaces the mounts of parts of
   * such volumes by bind mounts, which every engine supports.
   */
  prepare(task: Task, signal: AbortSignal): Promise<Task>;
}
