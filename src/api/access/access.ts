import type { IncomingMessage } from "node:http";
import { unescape } from "node:querystring";
import { textBefore } from "../../base/text.ts";
import { splitVersion } from "../../rpc/engine-api/version.ts";

export const VERBS = ["read", "create", "update", "delete", "exec"] as const;

export const KINDS = [
  ...(["service", "task", "node", "network", "secret", "config", "volume", "swarm"] as const),
  ...(["log", "event", "system", "metrics", "diagnostics", "backup", "image"] as const),
  // Join tokens and the unlock key.
  "credential",
  // The board's data and actions, its HTML page, its scripts and styles, and links to it.
  ...(["board", "page", "asset", "link"] as const),
  // The engine's containers, and all its other objects.
  ...(["container", "engine"] as const),
] as const;

/** The permission that a request needs: a verb on a kind of object. */
export type Access = `${(typeof VERBS)[number]} ${(typeof KINDS)[number]}`;

const CONTAINER_PATH = /^\/(containers|exec)\//;
const EXEC_PATH = /^\/(exec\/|containers\/.+\/(exec|port|attach|attach\/ws)$)/;

/** Derives the access of a request for an engine, whose routes Skein does not list. */
export function engineAccess({ method, url = "/" }: IncomingMessage): Access {
  // The engine matches the decoded path.
  const path = unescape(textBefore(splitVersion(url).rest, "?"));
  if (EXEC_PATH.test(path)) return "exec container";
  const kind = CONTAINER_PATH.test(path) ? "container" : "engine";
  if (method === "GET" || method === "HEAD") return `read ${kind}`;
  if (method === "DELETE") return `delete ${kind}`;
  return path.endsWith("/create") ? `create ${kind}` : `update ${kind}`;
}
