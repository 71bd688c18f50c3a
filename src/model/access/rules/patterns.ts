// A token's pattern, such as `shop-pr-*`, covers the stacks that such a token has created: previews.

import { err, ok, type Result } from "../../../base/result.ts";
import { shortened } from "../../../base/text.ts";
import { hostError } from "../../labels/schema/proxy-types.ts";

/** Kind of the resources that mark stacks as previews. */
export const PREVIEW_KIND = "skein.v1.Preview";

/** Has no `_`, so an object's name shows its preview, and no capitals, which the store ignores. */
const PREVIEW_NAME = /^[a-z0-9][a-z0-9-]{0,62}$/;

export function isPattern(stack: string): boolean {
  return stack.includes("*");
}

export function isValidPattern(pattern: string): boolean {
  return pattern.endsWith("-*") && PREVIEW_NAME.test(`${pattern.slice(0, -1)}0`);
}

/** True if one of the patterns among `stacks` matches. The name may still be an admin's. */
export function matchesPattern(stacks: readonly string[], name: string): boolean {
  const matches = (each: string): boolean =>
    each.endsWith("-*") && name.length >= each.length && name.startsWith(each.slice(0, -1));
  return stacks.some(matches) && PREVIEW_NAME.test(name);
}

/** True if whatever a deployer with these stacks deploys as `name` is a preview. */
export function deploysPreview(stacks: readonly string[] = [], name = ""): boolean {
  return matchesPattern(stacks, name) && !stacks.includes(name);
}

/** Returns the only preview to which an object, a volume or an image of this name could belong. */
export function previewNameOf(name: string): string {
  return (name.split(/[_/]/, 1)[0] ?? "").toLowerCase();
}

export function isBelow(domain: string, host: string): boolean {
  return host.endsWith(`.${domain}`);
}

/** Checks the domain of a token with these stacks. "" grants none. */
export function parseDomain(text: string, stacks: readonly string[]): Result<string, string> {
  if (text === "") return ok(text);
  if (!stacks.some(isPattern))
    return err("only previews have a domain: give a stack such as shop-pr-*");
  const domain = text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
  const problem = isPattern(domain)
    ? "has a *: write only the domain, such as pr.example.org"
    : hostError(`*.${domain}`);
  return problem === undefined ? ok(domain) : err(`"${shortened(text, 100)}" ${problem}`);
}
