import { refusal } from "../volumes/directories.ts";
import { fingerprintOf } from "../volumes/fingerprint.ts";

interface Returned {
  readonly volume: string;
  /** The volume's files, and their copy. */
  readonly files: string;
  readonly real: string;
  /** From the time of the copy. */
  readonly fingerprint: string | undefined;
}

/** Throws if the volume has changed since it was put back. Returns true if its copy has. */
export async function checkReturned(
  { volume, files, real, fingerprint }: Returned,
  signal: AbortSignal,
): Promise<boolean> {
  if (fingerprint !== (await fingerprintOf(files, signal)))
    throw refusal(
      `volume ${volume} has changed since it was copied to ${real}: rename that path, or delete the volume if it is outdated`,
    );
  return fingerprint !== (await fingerprintOf(real, signal));
}
