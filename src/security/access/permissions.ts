import type { Role } from "./role.ts";

/** What a request wants to do. */
export interface Attempt {
  readonly method: string;
  /** Without the API version and the query, and not decoded. */
  readonly path: string;
  /** A verb and a kind of object, such as `read service`. */
  readonly access: string;
  readonly isUpgrade: boolean;
}

const VIEWED = new Set(
  [
    ...["service", "task", "node", "network", "secret", "config", "volume", "image"],
    ...["log", "event", "system", "metrics", "board", "page", "asset"],
  ].map((kind) => `read ${kind}`),
);

/** Admits no escapes and no `..`, because the engine decodes and cleans a path before it matches it. */
const VIEWED_CONTAINER = /^\/containers\/(json|\w[\w.-]*\/(json|logs|stats))$/;

/** Returns the rule that refuses the attempt. A restricted role may do only what is listed here. */
export function refusalOf(role: Role, attempt: Attempt): string | undefined {
  if (role === "admin") return undefined;
  const { method, path, access, isUpgrade } = attempt;
  if (access === "exec container") return "a viewer cannot run commands in containers or attach";
  if (method !== "GET" && method !== "HEAD") return "a viewer can only read";
  if (VIEWED.has(access)) return undefined;
  if (access === "read credential") return "a viewer cannot read join tokens or the unlock key";
  if (access !== "read container" && access !== "read engine") return "this needs the role admin";
  // An upgraded request is passed on as it is, so nothing would be hidden in its response.
  if (VIEWED_CONTAINER.test(path) && !isUpgrade) return undefined;
  return "of an engine, a viewer sees only the containers' list, settings, logs and statistics";
}
