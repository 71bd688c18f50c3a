import { interpolateAs } from "../interpolate.ts";
import type { Build } from "./build.ts";

const IMAGE_CONTEXT = "docker-image://";
const ASSIGNMENT = /(\w+)(?:=(?:"([^"]*)"|'([^']*)'|(\S*)))?/g;
const FROM = /^(?:--\S+\s+)*(\S+)(?:\s+as\s+(\S+))?$/i;
const COPIED_FROM = /(?:^|\s)--(?:mount=(?:\S*,)?)?from=([^\s,]+)/g;

/**
 * Returns the images that a build names in `FROM`, `COPY --from`, `RUN --mount` and its additional
 * contexts. Source: Dockerfile reference.
 */
export function baseImagesOf(
  dockerfile: string,
  { args, additional_contexts: contexts }: Pick<Build, "args" | "additional_contexts">,
): readonly string[] {
  const variables = new Map<string, string>();
  const expand = (text: string): string => {
    const expanded = interpolateAs("project", text, (name) => variables.get(name));
    return expanded.ok ? expanded.value.text.replace(/["']/g, "") : "";
  };
  const named: string[] = [];
  const stages = new Set(["", "scratch"]);
  for (const [instruction, rest] of instructionsOf(dockerfile)) {
    // `FROM` reads only the arguments before the first stage.
    if (instruction === "ARG" && named.length === 0) {
      for (const [, name = "", double, single, bare = ""] of rest.matchAll(ASSIGNMENT))
        variables.set(name, args?.get(name) ?? single ?? expand(double ?? bare));
    } else if (instruction === "FROM") {
      const [, image = "", stage = ""] = FROM.exec(rest) ?? [];
      // In `FROM node AS node`, the first is an image.
      named.push(stages.has(expand(image)) ? "" : expand(image));
      stages.add(stage.toLowerCase());
    } else if (instruction === "COPY" || instruction === "RUN") {
      const sources = [...rest.matchAll(COPIED_FROM)].map(([, source = ""]) => source);
      named.push(...sources.filter((each) => !stages.has(each.toLowerCase()) && /\D/.test(each)));
    }
  }
  const replacements = [...(contexts?.values() ?? [])].flatMap((each) =>
    each.startsWith(IMAGE_CONTEXT) ? each.slice(IMAGE_CONTEXT.length) : [],
  );
  const images = named.filter((each) => each !== "" && contexts?.has(each) !== true);
  return [...new Set([...images, ...replacements])];
}

function instructionsOf(dockerfile: string): readonly (readonly [name: string, rest: string])[] {
  return dockerfile
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("#"))
    .join("\n")
    .replaceAll("\\\n", " ")
    .split("\n")
    .map((line) => {
      const [name = "", ...rest] = line.split(/\s+/);
      return [name.toUpperCase(), rest.join(" ")];
    });
}
