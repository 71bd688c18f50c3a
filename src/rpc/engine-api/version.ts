/** A version of Docker's Engine API, `major.minor`. */
export interface ApiVersion {
  readonly major: number;
  readonly minor: number;
}

/** Range of versions that the daemon serves. It also uses at most `NEWEST` with its engine. */
export const OLDEST = "1.24";
export const NEWEST = "1.57";
/** Older engines are missing features that tasks may use. */
export const OLDEST_FOR_TASKS = "1.41";
/** Oldest version that counts a service's tasks for the client. */
export const OLDEST_WITH_TASK_COUNTS = "1.41";
/** Newest version whose responses the `skein` command reads. */
export const NEWEST_FOR_CLI = "1.51";

const PREFIX = /^\/v([0-9.]+)(?=\/)/;

interface VersionedPath {
  /** Such as `/v1.47`, or empty. */
  readonly prefix: string;
  readonly version: string | undefined;
  readonly rest: string;
}

/** Splits the version prefix off a path, which may have a query. */
export function splitVersion(path: string): VersionedPath {
  const [prefix = "", version] = PREFIX.exec(path) ?? [];
  return { prefix, version, rest: path.slice(prefix.length) };
}

export function parseApiVersion(text: string): ApiVersion {
  const [major, minor] = text.split(".");
  return { major: Number(major) || 0, minor: Number(minor) || 0 };
}

/** Compares numerically: 1.9 is older than 1.41. */
export function isOlder(version: ApiVersion | string, other: ApiVersion | string): boolean {
  const a = typeof version === "string" ? parseApiVersion(version) : version;
  const b = typeof other === "string" ? parseApiVersion(other) : other;
  return a.major < b.major || (a.major === b.major && a.minor < b.minor);
}

/** Returns the newest version that two sides support, given the newest of each. */
export function olderOf(version: string, other: string): string {
  return isOlder(version, other) ? version : other;
}
