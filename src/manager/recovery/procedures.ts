// The advice for a node that is down. The board, `top`, the webhook and `explain` all print it.

import type { Procedure, Step } from "../../model/board/messages.ts";
import type { Task } from "../../model/generated/types.ts";
import { displayName, nodeArgument } from "../../model/node/node-name.ts";
import {
  diagnosisOf,
  fenceStep,
  mayBeLost,
  needsRepair,
  replaceCommand,
  returnStep,
  type Diagnosis,
} from "../../model/node/remedies.ts";
import type { VolumeView } from "../volumes/core/volume-view.ts";
import { choosableNodes } from "../volumes/core/ways-out.ts";
import { constraintSteps } from "./constraint-steps.ts";
import { dataSteps, failoverSteps, volumesOn } from "./data-steps.ts";

/** Returns the procedures for a node that is unfit, is down or was removed. `tasks` are those that wait for it. */
export function proceduresFor(
  view: VolumeView,
  nodeId: string,
  tasks: readonly Task[],
  nowMs: number,
): readonly Procedure[] {
  const diagnosis = diagnose(view, nodeId);
  if (diagnosis.isHeld) return [];
  const isBroken = needsRepair(diagnosis);
  const comeback = {
    condition: isBroken ? "To bring it back" : "If it will return",
    steps: [returnStep(diagnosis)],
  };
  if (!mayBeLost(diagnosis)) {
    const steps = failoverSteps(view, volumesOn(view, nodeId), nowMs);
    const condition = isBroken ? "If it cannot be repaired soon" : "If it takes too long";
    return steps.length > 0 ? [comeback, { condition, steps }] : [comeback];
  }
  const takeover = [
    ...constraintSteps(view, diagnosis.name, tasks),
    ...dataSteps(view, nodeId, tasks, nowMs),
  ];
  const hasRejoined = volumesOn(view, nodeId)
    .flatMap((name) => choosableNodes(view, { name, nodeId, hostname: diagnosis.name }))
    .some((node) => displayName(node) === diagnosis.name);
  if (hasRejoined && takeover.length > 0)
    return [{ condition: "If that host has joined again", steps: takeover }];
  const steps = [
    ...(takeover.length > 0 ? [fenceStep(diagnosis), ...takeover] : []),
    ...(diagnosis.condition === "removed" ? [] : [replacementStep(diagnosis)]),
  ];
  return [comeback, { condition: "If it is lost", steps }];
}

/** Only the homes of its volumes remember the name of a removed node. */
export function hostName(view: VolumeView, nodeId: string): string {
  const node = view.nodes.get(nodeId);
  if (node) return displayName(node);
  return view.homes.all().find((home) => home.nodeId === nodeId)?.hostname ?? nodeId;
}

function diagnose(view: VolumeView, nodeId: string): Diagnosis {
  const node = view.nodes.get(nodeId);
  if (node) return diagnosisOf(node, nodeArgument(view, nodeId));
  const name = hostName(view, nodeId);
  return { name, argument: nodeId, condition: "removed", isHeld: false, lastFault: undefined };
}

function replacementStep(diagnosis: Diagnosis): Step {
  const text = `Put a new host in its place ("skein node rm" only removes it):`;
  return { text, command: replaceCommand(diagnosis) };
}
