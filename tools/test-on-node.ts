// Builds and tests on another Node.js from npm, including the daemons of the end-to-end tests:
//   npm run test:node -- VERSION [SUITE]
import { spawnSync } from "node:child_process";
import { dirname } from "node:path";
import { cachedNode, newestNode } from "./test/cached-node.ts";

const [range = "", ...args] = process.argv.slice(2);
if (!/^\d+(\.\d+){0,2}$/.test(range)) {
  console.error("Name a version of Node.js, for example: npm run test:node -- 26.0");
  process.exit(2);
}
const version = newestNode(range);
const node = cachedNode(version);
console.log(`Node.js ${version}`);
const { status } = spawnSync("npm", ["test", "--", ...args], {
  stdio: "inherit",
  env: { ...process.env, PATH: `${dirname(node)}:${process.env["PATH"] ?? ""}`, TEST_NODE: node },
});
process.exitCode = status ?? 1;
