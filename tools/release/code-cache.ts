import { execFileSync } from "node:child_process";
import { resolve } from "node:path";

/** Halves the CPU time that the CLI below `root` needs to start on the program `node`. */
export function writeCodeCache(root = ".", node = process.execPath): void {
  execFileSync(node, ["build/tools/release/warm-up.js", resolve(root, "build/bin/cli.js")], {
    // The commands must reach no daemon.
    env: { ...process.env, NODE_OPTIONS: "", SKEIN_TOKEN: "", SKEIN_HOST: "unix:///dev/null" },
    stdio: ["ignore", "ignore", "pipe"],
  });
}
