// Docker Desktop and similar programs select their own context whenever they start.

import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  contextPaths,
  currentContext,
  readContext,
  readJson,
  type ContextEnvironment,
} from "./context.ts";

/** Sockets of Docker Desktop, Colima, Lima, OrbStack, Rancher Desktop, and a system-wide or rootless engine. */
const PLAIN_ENGINES = [
  /^npipe:/,
  /^unix:.*\/(\.docker\/(run|desktop)|com\.docker\.docker|\.?colima|\.lima|\.orbstack|\.rd)\//,
  /^unix:\/\/(\/var)?\/run(\/user\/\d+)?\/docker\.sock$/,
];

/** Leads to the socket of a local skeind, so a command fails instead of guessing a cluster. */
const NO_CONTEXT = "default";

/** Returns Docker's current context, or the cluster that was used last if that context is a plain engine. */
export async function ownContext(cli: ContextEnvironment): Promise<string> {
  const current = await currentContext(cli);
  if (await isPlainEngine(current, cli)) return (await formerContext(cli)) ?? current;
  if ((await rememberedContext(cli)) !== current) await rememberContext(current, cli);
  return current;
}

/** Ignores a failure, because Docker's directory may be read-only. */
export async function rememberContext(name: string, cli: ContextEnvironment): Promise<void> {
  await writeFile(choicePath(cli), `${name}\n`).catch(() => undefined);
}

export async function isPlainEngine(name: string, cli: ContextEnvironment): Promise<boolean> {
  if (name === "default") return true;
  const host = (await readContext(name, cli).catch(() => undefined))?.host ?? "";
  return PLAIN_ENGINES.some((pattern) => pattern.test(host));
}

async function formerContext(cli: ContextEnvironment): Promise<string | undefined> {
  const [remembered, clusters] = await Promise.all([rememberedContext(cli), clusterContexts(cli)]);
  if (clusters.length === 0) return undefined;
  if (clusters.includes(remembered)) return remembered;
  // Releases before 0.5.0 remember no choice.
  return remembered === "" && clusters.length === 1 ? clusters[0] : NO_CONTEXT;
}

/** Returns the names of the contexts of `node add`. */
async function clusterContexts(cli: ContextEnvironment): Promise<readonly string[]> {
  const folder = join(contextPaths("", cli).store, "meta");
  const nameOf = async (id: string): Promise<readonly string[]> => {
    const { Name } = (await readJson(join(folder, id, "meta.json"), cli)) as { Name: string };
    return (await readContext(Name, cli)).managersPath === undefined ? [] : [Name];
  };
  const ids = await readdir(folder).catch(() => []);
  return (await Promise.all(ids.map((id) => nameOf(id).catch(() => [])))).flat().sort();
}

async function rememberedContext(cli: ContextEnvironment): Promise<string> {
  return cli.exists(choicePath(cli)) ? (await cli.readTextFile(choicePath(cli))).trim() : "";
}

function choicePath(cli: ContextEnvironment): string {
  return join(contextPaths("", cli).store, "skein-current");
}
