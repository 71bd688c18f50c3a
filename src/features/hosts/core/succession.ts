// A new host takes the place of a lost node.

import { err, ok, type Result } from "../../../base/result.ts";
import type { Node, NodeSpec } from "../../../cli/engine-api/node.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { conditionOf, isDown, isUp } from "../../../model/node/condition.ts";
import { FEATURES, announces } from "../../../model/node/features.ts";
import { lossRefusal } from "../../../model/node/remedies.ts";
import { diagnose, nameOf } from "./nodes.ts";

/** Finds the node to replace. Its successor may already have the same name. */
export function findLostNode(nodes: readonly Node[], reference: string): Result<Node, string> {
  const named = nodes.filter((node) => [node.ID, nameOf(node)].includes(reference));
  const matches =
    named.length > 0 ? named : nodes.filter(({ ID }) => reference && ID.startsWith(reference));
  const [first, other] = matches.filter(isDown);
  const node = first ?? matches[0];
  if (!node) return err(`No such node: ${reference}. See 'skein node ls'`);
  if (other) return err(`Several nodes match ${reference}: use ${node.ID} or ${other.ID}`);
  const refusal = lossRefusal(diagnose(node));
  return refusal === undefined ? ok(node) : err(refusal + olderLeaderAdvice(nodes, node));
}

function olderLeaderAdvice(nodes: readonly Node[], node: Node): string {
  const labels = nodes.find((each) => each.ManagerStatus?.Leader)?.Description.Engine?.Labels;
  const feature = FEATURES.silenceAfterFault;
  if (announces(labels ?? {}, feature) || !["faulty", "rebooting"].includes(conditionOf(node)))
    return "";
  return `\nOnly ${feature.requirement} notices when such a node goes off. If it is off, first upgrade the other managers with "skein upgrade NODE..."`;
}

/** Returns how the successor joins. Of the workers, only those that `node add` has marked may ever manage. */
export function joinOptionsOf({ Spec: spec }: Node): {
  readonly worker: boolean;
  readonly availability: string;
} {
  return {
    worker: spec.Role !== "manager" && LABELS.mayManage.read(spec.Labels) !== "true",
    availability: spec.Availability ?? "active",
  };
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
    ([key, value]) =>
      !key.startsWith("skein.") ||
      key === LABELS.witness.key ||
      (key === LABELS.entry.key && value === "off"),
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

/** The labels tell a repeated command that the successor is to manage. */
export function demotedSpec(spec: NodeSpec, managerCount: number): NodeSpec | undefined {
  if (spec.Role !== "manager") return undefined;
  const role = {
    [LABELS.mayManage.key]: "true",
    [LABELS.formerManagers.key]: String(managerCount),
  };
  return { ...spec, Role: "worker", Labels: { ...spec.Labels, ...role } };
}

/** True if the lost node is a manager, or was one and no other node has been promoted since. */
export function leavesSeat({ Spec: spec }: Node, otherManagers: number): boolean {
  return (
    spec.Role === "manager" || Number(LABELS.formerManagers.read(spec.Labels) ?? 0) > otherManagers
  );
}

export function successionText(lost: Node): string {
  const labels = inheritedLabels(lost).map((each) => each.join("="));
  return `take the place of the lost ${nameOf(lost)}${labels.length > 0 ? ` and its labels ${labels.join(" ")}` : ""}`;
}
