import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { downloadDebianPackages } from "../../test/e2e/rig/newer-engine.ts";
import type { Architecture } from "./node-binary.ts";

/** Writes Debian 13's `restic` and its `copyright` into `directory`. apt checks Debian's signature. */
export async function unpackRestic(architecture: Architecture, directory: string): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), "skein-restic-"));
  try {
    const name = architecture === "x64" ? "amd64" : architecture;
    await downloadDebianPackages("trixie", ["restic"], root, name);
    mkdirSync(directory, { recursive: true });
    copyFileSync(join(root, "usr/bin/restic"), join(directory, "restic"));
    copyFileSync(join(root, "usr/share/doc/restic/copyright"), join(directory, "copyright"));
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
