import { NODE_LABELS, parseConstraint, satisfies } from "../constraint.ts";
import type { Node } from "../generated/types.ts";
import { ALL_LABELS } from "../labels/table.ts";
import { nodeArgument } from "./node-name.ts";

/** Safe to paste into a shell. */
const PLAIN = /^\w[\w.-]*$/;

/**
 * Returns the command that gives the node the labels which the constraints ask for. Undefined if it
 * satisfies them already, or if new labels would not be enough.
 */
export function labelCommand(
  view: Parameters<typeof nodeArgument>[0],
  node: Node,
  constraints: readonly string[],
): string | undefined {
  const flags = new Set<string>();
  for (const text of constraints) {
    const parsed = parseConstraint(text);
    if (!parsed.ok) return undefined;
    if (satisfies(node, parsed.value)) continue;
    const { key, operator, value } = parsed.value;
    const name = key.toLowerCase().startsWith(NODE_LABELS) ? key.slice(NODE_LABELS.length) : "";
    if (operator !== "==" || !isFreeLabel(node, name) || !PLAIN.test(value)) return undefined;
    flags.add(`--label-add ${name}=${value}`);
  }
  if (flags.size === 0) return undefined;
  return `skein node update ${[...flags].join(" ")} ${nodeArgument(view, node.id)}`;
}

/** A deployer writes constraints, and must not get an admin to change a label or to set one of Skein's. */
function isFreeLabel({ spec }: Node, name: string): boolean {
  if (!PLAIN.test(name) || Object.hasOwn(spec.annotations.labels, name)) return false;
  return !ALL_LABELS.some((row) => row.scopes.includes("node") && name.startsWith(row.key));
}
