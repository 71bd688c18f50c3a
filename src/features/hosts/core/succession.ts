// A new host takes the place of a lost node.

import { err, ok, type Result } from "../../../base/result.ts";
import type { Node, NodeSpec } from "../../../cli/engine-api/node.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp, mayLoseData } from "../../../model/node/condition.ts";
import { nameOf } from "./nodes.ts";

/** Finds the node to replace. Its successor may already have the same name. */
export function findLostNode(nodes: readonly Node[], reference: string): Result<Node, string> {
  const named = nodes.filter((node) => [node.ID, nameOf(node)].includes(reference));
  const matches =
    named.length > 0 ? named : nodes.filter(({ ID }) => reference && ID.startsWith(reference));
  const [lost, other] = matches.filter(mayLoseData);
  if (matches.length === 0) return err(`No such node: ${reference}. See 'skein node ls'`);
  if (!lost)
    return err(
      `${reference} is not down. To replace a running host, add the new one with 'skein node add', and drain this one (docs/operate/operations.md#replace-a-host)`,
    );
  return other ? err(`Several nodes match ${reference}: use ${lost.ID} or ${other.ID}`) : ok(lost);
}

/**
 * Returns the node of a restored cluster that had the host's name. A worker that has not answered the
 * restore is not down yet. Of several, none is chosen.
 */
export function findPredecessor(
  nodes: readonly Node[],
  hostname: string,
  ownId: string | undefined,
): Node | undefined {
  const lost = nodes.filter(
    (node) => nameOf(node) === hostname && node.ID !== ownId && !isUp(node),
  );
  return lost.length === 1 ? lost[0] : undefined;
}

/** Skein's own labels describe the lost machine, such as its login, its directories and its entry address. */
function inheritedLabels({ Spec: { Labels: labels } }: Node): readonly [string, string][] {
  return Object.entries(labels ?? {}).filter(
    ([key, value]) => !key.startsWith("skein.") || (key === LABELS.entry.key && value === "off"),
  );
}

/** Adds the lost node's labels. If that had to stay a worker, so does its successor. */
export function successorSpec(spec: NodeSpec, lost: Node | undefined): NodeSpec {
  if (!lost) return spec;
  const role = staysWorker(lost.Spec) &&
    spec.Role !== "manager" && { [LABELS.mayManage.key]: "false" };
  return {
    ...spec,
    Labels: { ...Object.fromEntries(inheritedLabels(lost)), ...spec.Labels, ...role },
  };
}

/** True after `--worker`, even if a later command names the host without that flag. */
export function staysWorker({ Role: role, Labels: labels }: NodeSpec): boolean {
  return role !== "manager" && LABELS.mayManage.read(labels) === "false";
}

/** The label tells a repeated command that the successor may manage. */
export function demotedSpec(spec: NodeSpec): NodeSpec | undefined {
  if (spec.Role !== "manager") return undefined;
  return { ...spec, Role: "worker", Labels: { ...spec.Labels, [LABELS.mayManage.key]: "true" } };
}

export function successionText(lost: Node): string {
  const labels = inheritedLabels(lost).map((each) => each.join("="));
  return `take the place of the lost ${nameOf(lost)}${labels.length > 0 ? ` and its labels ${labels.join(" ")}` : ""}`;
}
