/**
 * Lists the files that `skein up` has sent to a volume, in their old and new versions. It comes with
 * an update's archive, and stays in the volume until that is complete, so that the next one can resume.
 */
export const UPDATE_LIST = ".skein-update";

/** A line of the list is the SHA-256 of this text. `hash` is that of the contents, or of a link's target. */
export function listedFile(path: string, hash: string): string {
  return `${path.normalize("NFC")}\0${hash}`;
}

/** Two blocks of zeros end a tar archive. */
export const EMPTY_ARCHIVE = new Uint8Array(1024);
