import { badRequest } from "../api-error.ts";

/** A version of the Engine API, `major.minor`. */
export interface ApiVersion {
  readonly major: number;
  readonly minor: number;
}

/** Range of supported API versions. */
export const NEWEST = "1.57";
export const OLDEST = "1.24";

export function parseApiVersion(text: string): ApiVersion {
  const [major = "", minor = ""] = text.split(".");
  return { major: Number(major) || 0, minor: Number(minor) || 0 };
}

type VersionLiteral = `${number}.${number}`;

const parsed = new Map<VersionLiteral, ApiVersion>();

/** Caches the parsed `text`, so pass only constants. */
export function isOlder(version: ApiVersion, text: VersionLiteral): boolean {
  let other = parsed.get(text);
  if (other === undefined) parsed.set(text, (other = parseApiVersion(text)));
  return isBefore(version, other);
}

export function isBefore(one: ApiVersion, other: ApiVersion): boolean {
  return one.major < other.major || (one.major === other.major && one.minor < other.minor);
}

const NEWEST_VERSION = parseApiVersion(NEWEST);

/** Validates the version from a request path. Defaults to the newest. */
export function requestedVersion(text: string | undefined): ApiVersion {
  const version = text === undefined ? NEWEST_VERSION : parseApiVersion(text);
  if (isBefore(NEWEST_VERSION, version)) {
    return badRequest(
      `client version ${text ?? ""} is too new. Maximum supported API version is ${NEWEST}`,
    );
  }
  if (isOlder(version, OLDEST)) {
    return badRequest(
      `client version ${text ?? ""} is too old. Minimum supported API version is ${OLDEST}, please upgrade your client to a newer version`,
    );
  }
  return version;
}
