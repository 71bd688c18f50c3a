import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { err, ok, type Result } from "../../base/result.ts";

/** Earlier releases fill the holes of sparse files, and damage links whose target is not UTF-8. */
const MIN_MINOR = 18;
const TIMEOUT_MS = 30_000;
const FIX = `install restic 0.${MIN_MINOR} or newer, or Skein's Debian package, which includes it`;

export interface ResticProgram {
  readonly program: string;
  readonly version: string;
}

/** Returns the first of `candidates` that runs and is recent enough. */
export async function findRestic(
  candidates = defaultCandidates(),
): Promise<Result<ResticProgram, string>> {
  let problem = "restic is missing";
  for (const program of candidates) {
    const { stdout } = await promisify(execFile)(program, ["version"], {
      timeout: TIMEOUT_MS,
    }).catch(() => ({ stdout: "" }));
    const [, version, major, minor] = /^restic ((\d+)\.(\d+)\S*)/.exec(stdout) ?? [];
    if (version === undefined) continue;
    if (Number(major) > 0 || Number(minor) >= MIN_MINOR) return ok({ program, version });
    problem = `restic ${version} is too old`;
  }
  return err(`${problem}: ${FIX}`);
}

/** The packaged restic needs a newer C library than the packaged Node.js, so it may not run. */
function defaultCandidates(): readonly string[] {
  const chosen = process.env["SKEIN_RESTIC"];
  if (chosen) return [chosen];
  const [, packaged] = /^(.*\/lib\/skein)\/node\/bin\/node$/.exec(process.execPath) ?? [];
  return [...(packaged ? [`${packaged}/restic/restic`] : []), "restic"];
}
