import type { Conversion, Task } from "../../../model/generated/types.ts";
import type { Directory } from "../../../model/labels/schema/volume-types.ts";

export interface ConversionCall extends Directory {
  readonly staging: string;
  readonly onProgress: (copiedBytes: number) => void;
  readonly signal: AbortSignal;
}

/** Converts a host's paths to volumes and back: see src/model/task/origins.ts. Every method can be repeated. */
export interface EngineOrigins {
  /** Throws if `convert` would fail. Unless `pathHasData`, an existing volume is newer than the path. */
  checkConvert(
    directory: Directory,
    pathHasData: boolean,
    signal: AbortSignal,
  ): Promise<Conversion>;
  /** Copies the path to the volume `name`, and replaces it by a link. Returns where the original is, or "". */
  convert(call: ConversionCall): Promise<string>;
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
