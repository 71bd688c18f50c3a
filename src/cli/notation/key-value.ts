import { err, ok, type Result } from "../../base/result.ts";

/** Parses `key=value`. A bare key has an empty value, as in Docker. */
export function parseLabel(text: string): Result<readonly [key: string, value: string], string> {
  const [key, value] = cut(text, "=");
  if (key === "") return err('the key is missing: use "key=value"');
  return ok([key, value ?? ""]);
}

export function parseFilter(text: string): Result<readonly [key: string, value: string], string> {
  const [key, value] = cut(text, "=");
  if (value === undefined) return err('it is not a filter: use "key=value", such as "name=web"');
  return ok([key.trim().toLowerCase(), value.trim()]);
}

/** Accepts `NAME=value`, or a bare `NAME` that inherits its value from the CLI's environment. */
export function parseEnvironment(text: string): Result<string, string> {
  if (text === "" || text.startsWith("=")) {
    return err('the variable has no name: use "NAME=value"');
  }
  return ok(text);
}

/** Parses a `SERVICE=REPLICAS` operand of `service scale`. */
export function parseScale(
  text: string,
): Result<{ readonly service: string; readonly replicas: string }, string> {
  const [service, replicas] = cut(text, "=");
  if (service === "" || !replicas) {
    return err(`invalid scale specifier '${text}': use SERVICE=REPLICAS, such as web=3`);
  }
  return ok({ service, replicas });
}

/** Splits at the first `separator`. The second part is undefined if there is no separator. */
export function cut(text: string, separator: string): [string, string | undefined] {
  const at = text.indexOf(separator);
  return at === -1 ? [text, undefined] : [text.slice(0, at), text.slice(at + separator.length)];
}
