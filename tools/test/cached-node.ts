import { existsSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { nodePackage, unpackNode } from "../release/node-binary.ts";
import { run } from "../release/run.ts";

/** Returns the path of a Node.js release from npm. Downloads it on first use. */
export function cachedNode(version: string): string {
  const directory = resolve("node_modules/.cache", `node-${version}`);
  if (!existsSync(directory)) {
    const draft = `${directory}.${process.pid}`;
    try {
      unpackNode(architecture(), draft, version);
      renameSync(draft, directory);
    } finally {
      rmSync(draft, { recursive: true, force: true });
    }
  }
  return join(directory, "bin/node");
}

/** Returns the newest release that matches a range, such as `26` or `22.12`. */
export function newestNode(range: string): string {
  const spec = `${nodePackage(architecture())}@${range}`;
  const versions = [JSON.parse(run(["npm", "view", "--json", spec, "version"]))].flat() as string[];
  return versions.sort(new Intl.Collator("en", { numeric: true }).compare).at(-1) ?? range;
}

function architecture(): "x64" | "arm64" {
  const { platform, arch } = process;
  if (platform === "linux" && (arch === "x64" || arch === "arm64")) return arch;
  throw new Error(`Only Linux on x64 or arm64 is supported, not ${platform} on ${arch}`);
}
