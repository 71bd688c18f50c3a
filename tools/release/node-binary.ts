import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { NODE_VERSION, PINS } from "../../src/features/hosts/core/pins.ts";
import { run } from "./run.ts";

export { NODE_VERSION };

type Architecture = "x64" | "arm64";

export function nodePackage(architecture: Architecture): string {
  return `node-linux-${architecture}`;
}

/**
 * Writes `bin/node` and `LICENSE` of any Node.js into `directory`, for the tests. npm caches the download. Only the shipped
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
  const actual = createHash("sha512").update(readFileSync(file)).digest("base64");
  const { nodeSha512 } = PINS[architecture === "x64" ? "amd64" : architecture];
  if (version === NODE_VERSION && actual !== nodeSha512)
    throw new Error(`${spec} has the checksum ${actual}, expected ${nodeSha512}`);
  run(
    ["tar", "-xzf", file, "--strip-components=1", "package/bin/node", "package/LICENSE"],
    directory,
  );
  rmSync(file);
}
