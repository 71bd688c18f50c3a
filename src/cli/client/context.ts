import { createHash } from "node:crypto";
import { join } from "node:path";
import type { CliEnvironment } from "../cli-environment.ts";
import { refuse } from "../command.ts";
import { configFolder } from "./docker-config.ts";
import type { ContextFile } from "./remote/context-files.ts";
import type { TlsFlags } from "./tls.ts";

/** Marks the contexts of `node add`. Any other context stands for its one host. */
export const CLUSTER_DESCRIPTION = "Skein cluster";

export type ContextEnvironment = Pick<CliEnvironment, "env" | "exists" | "readTextFile">;

export interface DockerContext {
  readonly host: string;
  /** Differs from `host` while `docker` is pointed at another manager. */
  readonly dockerHost: string;
  readonly metaPath: string;
  /** The host that the user named. Differs from `host` once it is both lost and no manager. */
  readonly namedHost: string;
  readonly tls: TlsFlags;
  /** Set for a context of `node add`: the file that lists its managers. */
  readonly managersPath?: string;
}

/** Returns the name that `docker context use` has stored. */
export async function currentContext(cli: ContextEnvironment): Promise<string> {
  const path = join(configFolder(cli.env), "config.json");
  const config = (await readJson(path, cli)) as { readonly currentContext?: unknown } | undefined;
  const name = config?.currentContext;
  return typeof name === "string" && name !== "" ? name : "default";
}

/** A context's directories are named after the SHA-256 of its name. */
export function contextPaths(
  name: string,
  { env }: ContextEnvironment,
): Readonly<Record<"store" | "meta" | "managers" | "tls", string>> {
  const store = join(configFolder(env), "contexts");
  const id = createHash("sha256").update(name).digest("hex");
  return {
    store,
    meta: join(store, "meta", id, "meta.json"),
    managers: join(store, "meta", id, "skein-managers.json"),
    tls: join(store, "tls", id, "docker"),
  };
}

/** Reads the files of `docker context create`. */
export async function readContext(name: string, cli: ContextEnvironment): Promise<DockerContext> {
  const { store, meta: path, managers, tls: tlsFolder } = contextPaths(name, cli);
  const file = (await readJson(path, cli)) as ContextFile | null | undefined;
  if (file === undefined)
    refuse(`context "${name}" not found in ${store}: run 'docker context ls'`);
  const { Host: host, SkipTLSVerify: skipsVerify } = file?.Endpoints?.docker ?? {};
  if (typeof host !== "string" || host === "") {
    refuse(`context "${name}" has no host: set one with 'docker context update'`);
  }
  if (skipsVerify === true) {
    refuse(
      `context "${name}" uses skip-tls-verify, which is not supported: set ca, cert and key with 'docker context update'`,
    );
  }
  const pem = (base: string): string => join(tlsFolder, `${base}.pem`);
  const tls = { tlscacert: pem("ca"), tlscert: pem("cert"), tlskey: pem("key") };
  const isCluster = file?.Metadata?.Description === CLUSTER_DESCRIPTION || cli.exists(managers);
  const namedHost = typeof file?.SkeinHost === "string" ? file.SkeinHost : host;
  return {
    host: namedHost !== host && (await isKnownManager(managers, namedHost)) ? namedHost : host,
    dockerHost: host,
    metaPath: path,
    namedHost,
    tls: Object.values(tls).some((each) => cli.exists(each)) ? tls : {},
    ...(isCluster && host.startsWith("ssh://") && { managersPath: managers }),
  };
}

async function isKnownManager(path: string, host: string): Promise<boolean> {
  const known = await (await import("./remote/known-managers.ts")).readKnownManagers(path, host);
  return known?.Managers.some(({ Host }) => Host === host) === true;
}

/** Returns undefined for a missing or empty file. */
export async function readJson(path: string, cli: ContextEnvironment): Promise<unknown> {
  if (!cli.exists(path)) return undefined;
  const text = await cli.readTextFile(path);
  try {
    return text.trim() === "" ? undefined : JSON.parse(text);
  } catch {
    // The parser's message quotes the file, which may contain registry passwords.
    return refuse(`${path} is not valid JSON: correct it, or select the daemon with --host`);
  }
}
