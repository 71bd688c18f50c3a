import { mkdir, realpath, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import { contextName } from "../../../cli/client/connect.ts";
import {
  CLUSTER_DESCRIPTION,
  contextPaths,
  currentContext,
  readContext,
  readJson,
} from "../../../cli/client/context.ts";
import { configFolder } from "../../../cli/client/docker-config.ts";
import { DEFAULT_HOST } from "../../../cli/client/host.ts";
import { isPlainEngine, ownContext, rememberContext } from "../../../cli/client/own-context.ts";
import { readKnownManagers } from "../../../cli/client/remote/known-managers.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";

export const DEFAULT_CONTEXT = "skein";

export function parseContextName(name: string): Result<string, string> {
  return /^[a-z\d][\w.+-]{1,63}$/i.test(name) && name !== "default"
    ? ok(name)
    : err('use 2 to 64 letters, digits, dots and dashes, and not "default"');
}

/** False if the selected daemon is a local engine, or in no cluster. An outage must not lead to a second cluster. */
export async function hasSelectedCluster(context: CommandContext): Promise<boolean> {
  const { client } = context;
  const isLocal = client.host.startsWith("unix://") && !context.exists("/var/lib/skein");
  try {
    if (!(await client.identifiesAsSkein()) && isLocal) return false;
    return (await client.get<Info>("/info")).Swarm?.LocalNodeState !== "inactive";
  } catch (error) {
    if (errorCodeOf(error) === "cancelled") throw error;
    if (isLocal) return false;
    return refuse(
      `${messageOf(error)}\nIf that host is lost, add --new NAME, and name another manager too. Without one, that creates a new cluster.`,
    );
  }
}

/**
 * Adds Skein's socket to an SSH address, because `docker` would otherwise reach the engine.
 * Docker's CLI before 24 rejects a path, even in `docker context use default`.
 */
export async function contextHost(
  context: Pick<CommandContext, "runProgram">,
  host: string,
): Promise<string> {
  const version = await context.runProgram("docker", ["--version"], "").catch(() => undefined);
  const isOld = Number(/^Docker version (\d+)/.exec(version?.stdout ?? "")?.[1]) < 24;
  return isOld ? host : DEFAULT_HOST.replace("unix://", host);
}

/** Returns the context's host if it must keep that. Only a context that the user has named may move from another SSH host. */
export async function conflictingHost(
  context: CommandContext,
  chosenName: string | undefined,
  host: string,
): Promise<string | undefined> {
  const former = (await hostOf(context, chosenName ?? DEFAULT_CONTEXT)) ?? host;
  return former === host || (chosenName !== undefined && former.startsWith("ssh://"))
    ? undefined
    : former;
}

async function hostOf(context: CommandContext, name: string): Promise<string | undefined> {
  if (!context.exists(contextPaths(name, context).meta)) return undefined;
  return (await readContext(name, context)).host;
}

/** Returns the plan's line for `selectContext`. Also fails if Docker's settings are unreadable. */
export async function planContext(
  context: CommandContext,
  chosenName: string | undefined,
  host: string,
): Promise<string> {
  const name = chosenName ?? DEFAULT_CONTEXT;
  await currentContext(context);
  const former = (await hostOf(context, name)) ?? host;
  if (await conflictingHost(context, chosenName, host)) {
    refuse(
      `The context "${name}" leads to ${former}. To extend that cluster, use 'skein --context ${name} node add'. Otherwise, choose another name with --new NAME`,
    );
  }
  return `Select the context "${name}" (${host}${former === host ? "" : ` instead of ${former}`})`;
}

/** False if `docker` has a remote context: `skein` follows that, so the two can only change together. */
export async function canOfferDocker(context: CommandContext): Promise<boolean> {
  return context.ask !== undefined && isPlainEngine(await currentContext(context), context);
}

/** Returns true if `docker` should use the context too. */
export async function offerDocker(context: CommandContext, name: string): Promise<boolean> {
  context.stderr.write(
    `'docker --context ${name}' reaches the cluster. As docker's default, it would also get every ` +
      `'docker compose up' and 'docker system prune', until 'docker context use ${await currentContext(context)}'.\n`,
  );
  return (await confirm(context, "Make the cluster docker's default?")) === true;
}

/** Selects the context, asks on a terminal whether `docker` should follow, and prints the result. */
export async function switchContext(
  context: CommandContext,
  name: string,
  host: string,
  yes = false,
): Promise<void> {
  const movesDocker = yes || !(await canOfferDocker(context)) || (await offerDocker(context, name));
  await selectContext(context, name, host, { movesDocker });
  context.stdout.write(
    `Selected the context "${name}" (${host})${movesDocker ? ", also for docker" : ""}\n`,
  );
}

/**
 * Returns the name of the context for a restored cluster: one that led to that cluster or to one of
 * `hosts`, or else an unused one. Another cluster's context stays as it is.
 */
export async function restoredContextName(
  context: CommandContext,
  clusterId: string,
  hosts: readonly string[],
): Promise<string> {
  const exists = (name: string): boolean => context.exists(contextPaths(name, context).meta);
  for (const name of [await ownContext(context), DEFAULT_CONTEXT].filter(exists)) {
    const { host, managersPath } = await readContext(name, context);
    if (managersPath === undefined) continue;
    const known = await readKnownManagers(managersPath, host);
    if (hosts.includes(host) || known?.Cluster === clusterId) return name;
  }
  let name = DEFAULT_CONTEXT;
  for (let number = 2; exists(name); number++) name = `${DEFAULT_CONTEXT}-${number}`;
  return name;
}

/** Does what `docker context create` and `docker context use` do. This machine may have no `docker`. */
export async function selectContext(
  context: CommandContext,
  name: string,
  host: string,
  { movesDocker }: { readonly movesDocker: boolean },
): Promise<void> {
  const { meta, managers } = contextPaths(name, context);
  await rm(managers, { force: true }); // They may be those of another cluster.
  await replaceJson(meta, {
    Name: name,
    Metadata: { Description: CLUSTER_DESCRIPTION },
    Endpoints: { docker: { Host: host, SkipTLSVerify: false } },
  });
  const path = join(configFolder(context.env), "config.json");
  if (movesDocker)
    await replaceJson(path, { ...((await readJson(path, context)) ?? {}), currentContext: name });
  await rememberContext(name, context);
  if ((await contextName({}, context)) === name) return;
  context.stderr.write(
    `WARNING: a variable or this machine's own node overrides the context: use 'skein --context ${name}'\n`,
  );
}

/** Atomic, because config.json has the registry passwords. It may be a symbolic link. */
async function replaceJson(path: string, value: object): Promise<void> {
  const target = await realpath(path).catch(() => path);
  await mkdir(dirname(target), { recursive: true });
  await writeFile(`${target}.new`, JSON.stringify(value, undefined, "\t"), {
    mode: 0o600,
    flush: true,
  });
  await rename(`${target}.new`, target);
}
