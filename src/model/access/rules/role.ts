import { err, ok, type Result } from "../../../base/result.ts";
import { shortened } from "../../../base/text.ts";
import { isPattern, isValidPattern } from "./patterns.ts";

export const ROLES = ["viewer", "deployer", "admin"] as const;

export type Role = (typeof ROLES)[number];

/** The rights of a listener, a certificate or a token. */
export interface Grant {
  readonly role: Role;
  /** The stacks of a deployer, at least one. Absent for other roles. */
  readonly stacks?: readonly string[];
  /** The previews that the patterns among `stacks` covered when the request arrived. */
  readonly previews?: readonly string[];
  /** Its previews may route the names below this. */
  readonly domain?: string;
}

export const ADMIN: Grant = { role: "admin" };

/** Begins the organizational unit of a client certificate that has a role. */
const UNIT_PREFIX = "skein:";
/** The stacks travel to the leader with every call. */
export const MAX_STACKS = 32;
const STACK_NAME = /^[a-zA-Z0-9][\w.-]{0,62}$/;

/** Only a token can have patterns, because only its check looks up their previews. */
export function parseGrant(
  name: string,
  stacks: readonly string[],
  { isToken = false } = {},
): Result<Grant, string> {
  const role = ROLES.find((each) => each === name);
  if (!role) return err(`"${shortened(name, 100)}" is not a role: use viewer, deployer or admin`);
  if (role !== "deployer")
    return stacks.length === 0
      ? ok({ role })
      : err(`the role ${role} takes no stack: use deployer`);
  if (stacks.length === 0) return err("the role deployer needs a stack");
  if (stacks.length > MAX_STACKS) return err(`a deployer can have at most ${MAX_STACKS} stacks`);
  const invalid = stacks.find(
    (stack) => !STACK_NAME.test(stack) && !(isToken && isValidPattern(stack)),
  );
  if (invalid === undefined) return ok({ role, stacks: [...new Set(stacks)].sort() });
  if (isToken && isPattern(invalid))
    return err(
      `"${shortened(invalid, 100)}" is not a pattern: use up to 61 lowercase letters, digits and dashes, and then -*`,
    );
  return err(
    `"${shortened(invalid, 100)}" is not a stack name: use up to 63 letters, digits, dashes and underscores`,
  );
}

/** Returns the stacks that a deployer may read in full, or undefined for another role. */
export function readableStacks({ stacks, previews = [] }: Grant): readonly string[] | undefined {
  return stacks && [...stacks.filter((each) => !isPattern(each)), ...previews];
}

/** Returns the rights that both have: a listener limits every credential that is used on it. */
export function commonGrant(left: Grant, right: Grant): Result<Grant, string> {
  if (left.role === "admin") return ok(right);
  if (right.role === "admin") return ok(left);
  // Refused, so that a listener keeps its meaning if the rights of either role change.
  if (left.role !== right.role) return err("the roles viewer and deployer cannot be combined");
  if (left.role === "viewer") return ok(left);
  const stacks = left.stacks?.filter((stack) => right.stacks?.includes(stack)) ?? [];
  return stacks.length > 0 ? ok({ role: "deployer", stacks }) : err("they have no stack in common");
}

/**
 * Reads units such as `skein:viewer` and `skein:deployer:shop`. A misspelled role is an error,
 * because the default is admin.
 */
export function grantOfUnits(units: readonly string[]): Result<Grant, string> {
  const stacksByRole = new Map<string, string[]>();
  for (const unit of units.map((each) => each.trim())) {
    if (!unit.toLowerCase().startsWith(UNIT_PREFIX)) continue;
    const [name = "", ...rest] = unit.slice(UNIT_PREFIX.length).split(":");
    const role = name.trim().toLowerCase();
    const stack = rest.length > 0 ? [rest.join(":").trim()] : [];
    stacksByRole.set(role, [...(stacksByRole.get(role) ?? []), ...stack]);
  }
  let grant = ADMIN;
  for (const [role, stacks] of stacksByRole) {
    const parsed = parseGrant(role, stacks);
    const common = parsed.ok ? commonGrant(grant, parsed.value) : parsed;
    if (!common.ok) return common;
    grant = common.value;
  }
  return ok(grant);
}
