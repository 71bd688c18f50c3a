import type { LocatedMap } from "./located.ts";
import {
  editAll,
  fieldOf,
  nodeAt,
  onMap,
  onText,
  textOf,
  withFields,
  addDefaults,
} from "./edit.ts";

/** Build contexts that are not directories. */
const REMOTE = /^(?:[a-z][a-z-]*:\/\/|git@|github\.com\/|service:)/;

/** Replaces every path on the client's machine. */
export function mapPaths(document: LocatedMap, convert: (path: string) => string): LocatedMap {
  const convertField = (node: LocatedMap, key: string): LocatedMap => {
    const field = fieldOf(node, key);
    const path = textOf(field);
    if (!field || path === undefined) return node;
    return withFields(node, { [key]: nodeAt(field.at, convert(path)) });
  };
  const mount = onMap((node) =>
    textOf(fieldOf(node, "type")) === "bind" ? convertField(node, "source") : node,
  );
  const volume = onMap((node) => {
    const options = fieldOf(node, "driver_opts");
    const isBind =
      textOf(fieldOf(node, "driver")) === "local" && textOf(fieldOf(options, "o")) === "bind";
    if (!isBind || options?.kind !== "map") return node;
    return withFields(node, { driver_opts: convertField(options, "device") });
  });
  return editAll(document, [
    [
      "services.*.build.context services.*.build.additional_contexts.*",
      onText((path) => (REMOTE.test(path) ? path : convert(path))),
    ],
    ["services.*.build.ssh.*", onText((key) => key.replace(/(?<==).+/, convert))],
    [
      "services.*.env_file.*.path services.*.label_file.* {secrets,configs}.*.file",
      onText(convert),
    ],
    ["services.*.volumes.*", mount],
    ["volumes.*", volume],
  ]);
}

/** Without `context`, a build uses the directory of its project. */
export function withBuildContexts(document: LocatedMap, folder: string): LocatedMap {
  return editAll(document, [["services.*.build", addDefaults({ context: folder })]]);
}

/** False for absolute paths, also those of Windows, and for paths that begin with `~`. */
export function isRelativePath(path: string): boolean {
  return !/^(?:[/~\\]|[A-Za-z]:[\\/])/.test(path);
}
