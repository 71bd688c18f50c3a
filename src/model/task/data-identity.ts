/** Distinguishes a volume or directory from a later one of the same name. */
export interface DataIdentity {
  /** Type and birth time of the file system. */
  readonly disk: string;
  /** Birth time of the directory, or "" if its file system records none. */
  readonly birth: string;
  /** Set for a bound file, or a bound directory with files. A checkout or logrotate may have replaced it on purpose. */
  readonly hasUserFiles: boolean;
}

export const MAX_IDENTITY_CHARS = 64;
/** Files that only keep a directory in git, or that a file manager leaves. */
export const PLACEHOLDER = /^\.(?:gitkeep|gitignore|keep|DS_Store)$/;

export function identityText({ disk, birth, hasUserFiles }: DataIdentity): string {
  return `${disk}/${birth}${hasUserFiles ? "/files" : ""}`;
}

/** True if `found` is not the data that was recorded. False if either identity is unknown. */
export function isOtherData(recorded = "", found = ""): boolean {
  if (recorded === "" || found === "") return false;
  const [before, now] = [parseIdentity(recorded), parseIdentity(found)];
  if (before.disk === now.disk) return before.birth !== now.birth && !now.hasUserFiles;
  return before.birth !== now.birth || now.birth === "";
}

export function parseIdentity(text: string): DataIdentity {
  const [disk = "", birth = "", files] = text.split("/");
  return { disk, birth, hasUserFiles: files !== undefined };
}

/** Returns 0 if the file system records no birth times. */
export function birthMsOf(identity = ""): number {
  return Math.floor(parseInt(parseIdentity(identity).birth || "0", 36) / 1e6);
}
