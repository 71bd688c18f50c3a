import { stringifyJson } from "../../base/json.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { executeTemplate } from "../../base/template/execute.ts";
import { parseTemplate } from "../../base/template/parse.ts";
import type { TextOutput } from "../cli-environment.ts";
import { escapeForTerminal } from "./terminal-text.ts";
import { renderYaml } from "./yaml.ts";

/** Renders an indented JSON array, a compact one (`json`), `yaml`, or a template for each object. */
export function renderInspection(
  objects: readonly unknown[],
  format: string | undefined,
  output?: TextOutput,
): Result<string, string> {
  if (format === undefined || format === "") {
    return ok(objects.length === 0 ? "[]\n" : `${stringifyJson(objects, 4)}\n`);
  }
  if (format === "json") return ok(`${stringifyJson(objects)}\n`);
  if (format === "yaml") return ok(renderYaml(objects));
  let text = "";
  for (const object of objects) {
    const rendered = renderValue(object, format, output);
    if (!rendered.ok) return rendered;
    text += rendered.value;
  }
  return ok(text);
}

/** Renders one value with a template or as `json` or `yaml`, followed by a newline. */
export function renderValue(
  value: unknown,
  format: string,
  output?: TextOutput,
): Result<string, string> {
  if (format === "json") return ok(`${stringifyJson(value)}\n`);
  if (format === "yaml") return ok(renderYaml(value));
  const template = parseTemplate(format);
  if (!template.ok) return err(`template parsing error: ${template.error}`);
  // The json function escapes line breaks itself.
  const isOnlyJson = format
    .split("{{")
    .slice(1)
    .every((action) => /^[^}]*\bjson\b/.test(action));
  const shown = output && !isOnlyJson ? escapeForTerminal(output, value) : value;
  const rendered = executeTemplate(template.value, shown, { strict: false });
  return rendered.ok ? ok(`${rendered.value}\n`) : err(`template parsing error: ${rendered.error}`);
}
