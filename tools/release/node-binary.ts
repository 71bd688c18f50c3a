import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { run } from "./run.ts";

/** Keep the major version equal to that in deploy/Dockerfile. */
export const NODE_VERSION = "24.24.0";

/** From `npm view node-linux-ARCH@VERSION dist.integrity`. */
const INTEGRITY = {
  x64: "sha512-xYN4A7XAcYxmqIBttSk7fqc+bJzsZoID7vOkRt0Q15P21Sjc9NdoOQWk94YYs8LQNaCUhN7P0Kz0quC7Q6+/TA==",
  arm64:
    "sha512-pxQg6NSyNSbDkc/kp1M+AiVWL5piml+GwA7qVlho/cwdJ/7EHbxWGlyM4rnaDtsSN6opRIRQb3mt0tzoslDotQ==",
};

export type Architecture = keyof typeof INTEGRITY;

export function nodePackage(architecture: Architecture): string {
  return `node-linux-${architecture}`;
}

/**
 * Writes Node's `bin/node` and `LICENSE` into `directory`. npm caches the download. Only the shipped
 * version has a pinned checksum.
 */
export function unpackNode(
  architecture: Architecture,
  directory: string,
  version = NODE_VERSION,
): void {
  const spec = `${nodePackage(architecture)}@${version}`;
  mkdirSync(directory, { recursive: true });
  const pack = ["npm", "pack", "--loglevel=error", "--prefer-offline", spec];
  const file = join(directory, run(pack, directory));
  const actual = `sha512-${createHash("sha512").update(readFileSync(file)).digest("base64")}`;
  if (version === NODE_VERSION && actual !== INTEGRITY[architecture]) {
    throw new Error(`${spec} has the checksum ${actual}, expected ${INTEGRITY[architecture]}`);
  }
  run(
    ["tar", "-xzf", file, "--strip-components=1", "package/bin/node", "package/LICENSE"],
    directory,
  );
  rmSync(file);
}
