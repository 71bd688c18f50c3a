import { randomUUID } from "node:crypto";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { objectIn } from "../../../base/json.ts";

export interface ContextFile {
  /** The named host, while the endpoint is another. `docker context update` drops this key. */
  readonly SkeinHost?: unknown;
  readonly Metadata?: { readonly Description?: unknown } | null;
  readonly Endpoints?: {
    readonly docker?: { readonly Host?: unknown; readonly SkipTLSVerify?: unknown };
  };
}

/**
 * Points `docker` at another host, and keeps the one that the user named for commands such as
 * `skein leave`. Returns false if the context cannot be written, or no longer leads to `from`.
 */
export async function moveDocker(path: string, from: string, to: string): Promise<boolean> {
  const file = (objectIn(await readFile(path, "utf8").catch(() => "")) ?? {}) as ContextFile;
  const { SkeinHost: named = from, Endpoints: endpoints } = file;
  if (endpoints?.docker?.Host !== from) return false;
  return tryReplace(path, {
    ...file,
    Endpoints: { ...endpoints, docker: { ...endpoints.docker, Host: to } },
    SkeinHost: named === to ? undefined : named,
  });
}

/** Atomic, because commands run concurrently. A read-only or deleted context must not fail a command. */
export async function tryReplace(path: string, json: object): Promise<boolean> {
  const temporary = `${path}.${randomUUID()}`;
  try {
    await writeFile(temporary, JSON.stringify(json, undefined, "\t"), { mode: 0o600, flush: true });
    await rename(temporary, path);
    return true;
  } catch {
    await rm(temporary, { force: true }).catch(() => undefined);
    return false;
  }
}
