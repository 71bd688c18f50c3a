import { parseDotEnv as parse } from "./stack-dialect.ts";

/** As released, this never fails: values end with their line, and an unclosed quote is literal. */
export function parseDotEnv(text: string): ReadonlyMap<string, string> {
  return new Map(text.split(/\r?\n/).flatMap(parseLine));
}

function parseLine(line: string): readonly (readonly [string, string])[] {
  const parsed = parse(line);
  if (parsed.ok) return [...parsed.value];
  const [, name, value = ""] = /^\s*(?:export\s+)?([A-Za-z_][\w.-]*)\s*=(.*)$/.exec(line) ?? [];
  return name === undefined ? [] : [[name, value.replace(/\s#.*$/, "").trim()]];
}
