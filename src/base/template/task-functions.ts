import { err, ok } from "../result.ts";
import type { TemplateFunctions } from "./execute.ts";
import { textOf } from "./functions.ts";

const CLI_ONLY_FUNCTIONS = ["json", "lower", "upper", "title", "split", "pad", "truncate"];

const AVAILABLE_NAMES =
  "and, eq, ge, gt, html, index, join, js, le, len, lt, ne, not, or, print, printf, println, slice, urlquery";

/**
 * Function overrides for task spec templates, limited to the set that Docker Engine workers
 * support. Unlike in the CLI, `join` takes the separator first. Source: swarmkit
 * template/template.go.
 */
export const TASK_FUNCTIONS: TemplateFunctions = {
  join: (separator, ...texts) => ok(texts.map((text) => textOf(text)).join(textOf(separator))),
  ...Object.fromEntries(
    CLI_ONLY_FUNCTIONS.map((name) => [
      name,
      () => err(`function "${name}" not defined: use one of ${AVAILABLE_NAMES}`),
    ]),
  ),
  ...Object.fromEntries(
    ["secret", "config", "env"].map((name) => [
      name,
      () => err(`function "${name}" can be called only in a secret or config with templating`),
    ]),
  ),
};
