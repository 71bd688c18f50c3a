import { objectIn } from "../../../base/json.ts";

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
  /** Newer files did not come with the project. In milliseconds since 1970. */
  readonly time: number;
  /** True once a volume is known to hold data, which saves comparing it again. */
  readonly isWritten: boolean;
}

const DEFAULTS: PathRecord = {
  name: "",
  nodeId: "",
  source: "",
  digest: "",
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
