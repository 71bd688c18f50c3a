import { OperationalError } from "../../../base/errors.ts";
import { shortened } from "../../../base/text.ts";
import type {
  Annotations,
  Config,
  Network,
  Secret,
  Service,
  StoredImage,
} from "../../generated/types.ts";
import { SHARES, type ShareKind } from "../../labels/rows/access.ts";
import type { Labels } from "../../labels/schema/label.ts";
import { STACK_LABEL } from "../../labels/stack-labels.ts";
import { LABELS } from "../../labels/table.ts";
import { readableStacks, type Grant } from "./role.ts";
import { memoize } from "../../../base/object/memoize.ts";
import { isPattern } from "./patterns.ts";

const MAX_QUOTED_CHARS = 200;

export interface Objects<T> {
  get(id: string): T | undefined;
  byName(name: string): T | undefined;
  all(): readonly T[];
}

/** The state that a deployer's rules depend on, read in the transaction that writes. */
export interface ClusterFacts {
  readonly services: Objects<Service>;
  readonly networks: Objects<Network>;
  readonly secrets: Objects<Secret>;
  readonly configs: Objects<Config>;
  readonly clusterLabels: () => Labels;
  readonly tokenStacks: () => readonly string[];
  readonly isPreview: (stack: string) => boolean;
  readonly images: () => readonly StoredImage[];
  readonly volumeNames: () => readonly string[];
  readonly volumeOwner: (family: string) => string | undefined;
  /** True if the volume's name stands for a directory of a host. */
  readonly isDirectory: (name: string) => boolean;
}

/** One stack of a deployer. The rules keep its other stacks apart from this one too. */
export interface StackScope {
  readonly stack: string;
  readonly facts: ClusterFacts;
  /** The domain of the token that writes. */
  readonly domain?: string | undefined;
}

/** The audit log records the message, so it may quote names but no other values. */
export function deny(field: string, rule: string): never {
  throw new OperationalError("permissionDenied", `Access denied: ${quoted(field)}: ${rule}`);
}

/** Returns the message of the check's refusal, if it has one. */
export function refusalIn(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    return error.message;
  }
}

export function quoted(name: string): string {
  return shortened(name, MAX_QUOTED_CHARS);
}

export function stackOf({ labels }: Annotations): string | undefined {
  return labels[STACK_LABEL];
}

export function isInStacks(stacks: readonly string[], annotations: Annotations): boolean {
  const stack = stackOf(annotations);
  return stack !== undefined && hasStack(stacks, stack);
}

/** Returns the object's stack. Throws `permissionDenied` unless it is one of `stacks`. */
export function ownStackOf(stacks: readonly string[], annotations: Annotations): string {
  const stack = stackOf(annotations);
  return stack !== undefined && hasStack(stacks, stack) ? stack : refuseObject(stacks, annotations);
}

/** A pattern is not the name of a stack. */
function hasStack(stacks: readonly string[], stack: string): boolean {
  return stacks.includes(stack) && !isPattern(stack);
}

function refuseObject(stacks: readonly string[], annotations: Annotations): never {
  return deny(
    `Labels[${STACK_LABEL}]`,
    `${quoted(annotations.name)} is not in this deployer's stacks (${stacks.join(", ")}). This label names an object's stack`,
  );
}

export function checkOwnProject(stacks: readonly string[], name: string): void {
  if (!hasStack(stacks, name))
    deny("name", `${quoted(name)} is not in this deployer's stacks (${stacks.join(", ")})`);
}

/** Refuses an object outside a deployer's stacks. Other roles have no stacks. */
export function checkStack(grant: Grant, annotations: Annotations): void {
  const readable = readableStacks(grant);
  if (readable && !isInStacks(readable, annotations)) refuseObject(grant.stacks ?? [], annotations);
}

export function isShared({ stack, facts }: StackScope, kind: ShareKind, name: string): boolean {
  if (facts.isPreview(stack)) return false;
  const shares = SHARES.parse(facts.clusterLabels()[LABELS.share.key + stack] ?? "");
  return (
    shares.ok && shares.value.some((share) => share.kind === kind && matches(share.pattern, name))
  );
}

/** Refuses with `rule`, unless an admin has shared the name with the stack. */
export function requireShare(
  scope: StackScope,
  [kind, name]: readonly [ShareKind, string],
  field: string,
  rule: string,
): void {
  if (isShared(scope, kind, name)) return;
  if (scope.facts.isPreview(scope.stack)) deny(field, `${rule}, and a preview has no shares`);
  const label = LABELS.share.key + scope.stack;
  deny(field, `${rule}. An admin can add ${kind}:${quoted(name)} to the swarm's label ${label}`);
}

function matches(pattern: string, name: string): boolean {
  const [start = "", end] = pattern.split("*");
  if (end === undefined) return name === pattern;
  return name.startsWith(start) && name.slice(start.length).endsWith(end);
}

/** Returns why the stack may not take a new name. `shop_x_db` is left to `shop_x` if that exists. */
export function nameProblem({ stack, facts }: StackScope, name: string): string | undefined {
  if (!name.startsWith(`${stack}_`)) return `${quoted(name)} must begin with ${stack}_`;
  if (!name.includes("_", stack.length + 1)) return undefined;
  // The store and DNS ignore case.
  const lower = name.toLowerCase();
  const rival = knownStacks(facts).find(
    (other) => other.length > stack.length && lower.startsWith(`${other.toLowerCase()}_`),
  );
  return rival && `${quoted(name)} is a name of the stack ${rival}`;
}

const knownStacks = memoize((facts: ClusterFacts): readonly string[] => {
  const { services, networks, secrets, configs } = facts;
  const objects = [...services.all(), ...networks.all(), ...secrets.all(), ...configs.all()];
  return [
    ...new Set(objects.flatMap(({ spec }) => stackOf(spec.annotations) ?? [])),
    ...facts.tokenStacks(),
  ];
});
