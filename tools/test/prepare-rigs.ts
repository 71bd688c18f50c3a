import { delimiter, dirname, resolve } from "node:path";
import { dockerCliProgram } from "../../test/e2e/rig/newer-engine.ts";
import { installMissing, prerequisites } from "../../test/e2e/rig/prerequisites.ts";
import { environment } from "../../test/e2e/rig/shell.ts";
import { hasRecentDocker } from "../../test/support/docker-version.ts";
import { writeCodeCache } from "../release/code-cache.ts";
import { NODE_VERSION } from "../release/node-binary.ts";
import { cachedNode } from "./cached-node.ts";
import type { Runtime } from "./run-step.ts";

/**
 * Installs what end-to-end tests need. They run on the Node.js that the packages ship, and so do
 * the daemons that they start. TEST_NODE names another program. If an installation fails, the
 * returned environment makes the rig tests skip.
 */
export async function prepareRigs(): Promise<Runtime> {
  const skipping = (reason: string): Runtime => ({
    node: process.execPath,
    env: { RIG_UNAVAILABLE: reason },
  });
  const reason = await prerequisites();
  if (reason !== undefined) return skipping(reason);
  try {
    await installMissing();
    await useRecentDocker();
  } catch (error) {
    console.error(String(error));
    return skipping("needs access to Debian's packages: check that apt-get update works");
  }
  try {
    const node = process.env["TEST_NODE"] ?? cachedNode(NODE_VERSION);
    writeCodeCache(".", node);
    return { node, env: { NODE_COMPILE_CACHE: resolve("node_modules/.cache/compiled") } };
  } catch (error) {
    console.error(String(error));
    return skipping(`needs access to npm for Node.js ${NODE_VERSION}, or its path in TEST_NODE`);
  }
}

/** Gives all later steps, unit tests included, Debian 13's docker CLI if this machine's is too old. */
async function useRecentDocker(): Promise<void> {
  if (hasRecentDocker() && hasRecentDocker(environment())) return;
  const directory = dirname(await dockerCliProgram());
  process.env["RIG_PROGRAMS"] = directory;
  process.env["PATH"] = directory + delimiter + (process.env["PATH"] ?? "");
}
