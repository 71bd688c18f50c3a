import { objectIn } from "../../../base/json.ts";
import { err, ok } from "../../../base/result.ts";
import { parseConstraints } from "../../constraint.ts";
import type { ValueType } from "./value-types.ts";

/** Limit of each list. The scheduler reads the lists for every task that it places. */
const MAX_ITEMS = 200;
const MAX_PATH_CHARS = 4096;
const NAME = /^[a-zA-Z0-9][\w.-]{1,254}$/;

/** Data that must have one home, and the constraints of all services that will mount any of it. */
export interface VolumeGroup {
  readonly names: readonly string[];
  readonly constraints: readonly string[];
}

export const VOLUME_GROUP: ValueType<VolumeGroup> = {
  name: "json",
  parse: (text) => {
    const { names, constraints = [] } = objectIn(text) ?? {};
    if (!isList(names) || !isList(constraints))
      return err(`it must be {"names":[…],"constraints":[…]}, with up to ${MAX_ITEMS} of each`);
    const parsed = parseConstraints(constraints);
    return parsed.ok ? ok({ names, constraints }) : parsed;
  },
  format: ({ names }) => names.join(", "),
};

/** A directory or file of a host that has a home, under a name that the volume commands accept. */
export interface Directory {
  readonly name: string;
  readonly path: string;
}

export const DIRECTORIES: ValueType<readonly Directory[]> = {
  name: "json",
  parse: (text) => {
    const all = Object.entries(objectIn(text) ?? {}).map(([name, path]) => ({
      name,
      path: typeof path === "string" ? path : "",
    }));
    return all.length > 0 && all.length <= MAX_ITEMS && all.every(isValidDirectory)
      ? ok(all)
      : err(`it must be {"NAME":"/PATH"}, with up to ${MAX_ITEMS} paths without "." or ".."`);
  },
  format: (all) => all.map(({ path }) => path).join(", "),
};

export function isValidDirectory({ name, path }: Directory): boolean {
  const isNormal = path.startsWith("/") && !/\/\.{0,2}(?:\/|$)|\0/.test(path);
  return NAME.test(name) && isNormal && path.length <= MAX_PATH_CHARS;
}

function isList(value: unknown): value is readonly string[] {
  return (
    Array.isArray(value) &&
    value.length <= MAX_ITEMS &&
    value.every((each) => typeof each === "string")
  );
}
