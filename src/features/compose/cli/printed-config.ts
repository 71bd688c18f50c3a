import { resolve } from "node:path";
import { SECTIONS } from "../core/load.ts";
import type { Located, LocatedScalar } from "../core/located.ts";
import type { StackFiles } from "./files/stack-files.ts";

interface PrintOptions {
  readonly isInterpolated: boolean;
  /** Working directory, against which `stack deploy -c -` resolves relative paths. */
  readonly folder: string;
}

/** Converts the merged files to plain values that deploy the same stack when they are read again. */
export function printedConfig(files: StackFiles, options: PrintOptions): unknown {
  const convert = (node: Located, path: readonly string[]): unknown => {
    switch (node.kind) {
      case "scalar":
        return printedScalar(node, path, files, options);
      case "list":
        return node.items.map((item, index) => convert(item, [...path, String(index)]));
      case "map":
        return Object.fromEntries(
          [...node.entries]
            .filter(([key]) => isDeployed([...path, key], files))
            .map(([key, { value }]) => [key, convert(value, [...path, key])]),
        );
    }
  };
  return convert(files.merged, []);
}

/** Applies profiles, so that the output needs no --profile. */
function isDeployed([section, name, key]: readonly string[], { model }: StackFiles): boolean {
  if (section !== "services" || name === undefined) return true;
  return model.services.has(name) && key !== "profiles";
}

function printedScalar(
  { value, text }: LocatedScalar,
  path: readonly string[],
  files: StackFiles,
  { isInterpolated, folder }: PrintOptions,
): unknown {
  if (value === null) return null;
  const typed = files.typedValues?.get(path.join("."));
  if (typed !== undefined) return typed;
  // Readers use the source text, so `1.10` must not become `1.1`.
  if (typeof value !== "string") return String(value) === text ? value : text;
  if (!isInterpolated || !SECTIONS.has(path[0] ?? "")) return text;
  const resolved = folder === files.folder ? text : withAbsolutePath(text, path, files);
  return resolved.replaceAll("$", () => "$$");
}

function withAbsolutePath(
  text: string,
  [section, name = "", ...keys]: readonly string[],
  { folder, model }: StackFiles,
): string {
  if (/^(?:[/~\\]|[A-Za-z]:)/.test(text)) return text;
  const field = [section, ...keys].join(".");
  if (/^(?:secrets\.file|configs\.file|services\.env_file(?:\.\d+)?(?:\.path)?)$/.test(field)) {
    return resolve(folder, text);
  }
  if (!/^services\.volumes\.\d+(?:\.source)?$/.test(field)) return text;
  const { type, source = "" } = model.services.get(name)?.volumes?.[Number(keys[1])] ?? {};
  return type === "bind" ? resolve(folder, source) + text.slice(source.length) : text;
}
