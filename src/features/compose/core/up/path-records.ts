import { objectIn } from "../../../../base/json.ts";
import type { ServiceSpec } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";

/** The `paths` of a project's record: JSON by name. */
export type RecordedPaths = Readonly<Record<string, string>>;

/** An entry for the project's host, a directory, or a volume that stands for a directory. */
export interface PathRecord {
  readonly name: string;
  /** Only for the host. */
  readonly nodeId: string;
  /** The path on the node. "" for a volume. */
  readonly source: string;
  /** Digest of the files last sent to a volume. */
  readonly digest: string;
  /** Comma-separated digests of files that the volume may have instead, after an interrupted deployment or a rewind. */
  readonly pending: string;
  /** Newer files did not come with the project. In milliseconds since 1970. */
  readonly time: number;
  /** True once a volume is known to hold data, which saves comparing it again. */
  readonly isWritten: boolean;
}

/** Digest of files that were sent without a record. */
export const UNKNOWN = "unknown";

const DEFAULTS: PathRecord = {
  name: "",
  nodeId: "",
  source: "",
  digest: "",
  pending: "",
  time: 0,
  isWritten: false,
};

export function pathRecord(fields: Partial<PathRecord>): PathRecord {
  return { ...DEFAULTS, ...fields };
}

export function parseRecords(recorded: RecordedPaths): readonly PathRecord[] {
  return Object.entries(recorded).map(([name, text]) => {
    const stored = objectIn(text) ?? {};
    const valid = Object.entries(DEFAULTS).filter(
      ([key, value]) => typeof stored[key] === typeof value,
    );
    return pathRecord({ ...Object.fromEntries(valid.map(([key]) => [key, stored[key]])), name });
  });
}

export function formatRecords(records: readonly PathRecord[]): RecordedPaths {
  return Object.fromEntries(records.map(({ name, ...fields }) => [name, JSON.stringify(fields)]));
}

/** Returns a sentence for a rollback to these specs if their volumes have received other files since, or "". */
export function sentFilesNote(specs: readonly ServiceSpec[], recorded: RecordedPaths = {}): string {
  const changed = parseRecords(recorded).filter(({ name, digest, pending }) =>
    specs.some(({ task: { container } }) => {
      if (container?.mounts.some(({ source }) => source === name) !== true) return false;
      const released = LABELS.sentFiles.read(container.labels) ?? "";
      return pending !== "" || (digest !== UNKNOWN && !released.includes(digest));
    }),
  );
  if (changed.length === 0) return "";
  return ` Not restored: the files that were sent to ${changed.map(({ name }) => name).join(", ")}. For those, run 'skein up' with that release's files.`;
}
