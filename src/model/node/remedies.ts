// What the operator should do about a node. Every view takes its advice from here, and commands
// refuse what is not advised. `src/manager/recovery` adds the steps for the node's tasks and data.

import { unreachable } from "../../base/assert.ts";
import type { Step } from "../board/messages.ts";
import { isDeviceError, isHostShutdown } from "../status/stored-texts.ts";
import { CONDITIONS, conditionOf, lastFaultOf, type NodeCondition } from "./condition.ts";
import type { Node } from "../generated/types.ts";
import { repairStep, stepSentence } from "./finding-text.ts";
import { cutOffSymptomOf, findingOf } from "./findings.ts";
import { isHeld } from "./hold.ts";
import { displayName } from "./node-name.ts";
import { SYMPTOMS, type Symptom } from "./symptoms.ts";
import { REBOOT_MS } from "./timers.ts";

export { stepSentence };

export interface Diagnosis {
  readonly name: string;
  /** Names the node in a command. */
  readonly argument: string;
  readonly condition: NodeCondition;
  readonly isHeld: boolean;
  readonly lastFault: string | undefined;
  /** The main symptom, while it lasts and disables a connected node, or shows that a silent one runs. */
  readonly symptom?: Symptom | undefined;
}

export function diagnosisOf(node: Node, argument = node.id): Diagnosis {
  const [name, condition, lastFault] = [displayName(node), conditionOf(node), lastFaultOf(node)];
  const finding = findingOf(node);
  const symptom =
    CONDITIONS[condition].isConnected && finding?.returnsAtMs === undefined
      ? finding?.symptoms.find(({ kind }) => SYMPTOMS[kind].disables)
      : cutOffSymptomOf(node);
  return { name, argument, condition, isHeld: isHeld(node), lastFault, symptom };
}

/** True if the operator may replace the node, and give up its data. */
export function mayBeLost({ condition, isHeld }: Diagnosis): boolean {
  return CONDITIONS[condition].mayLoseData && !isHeld;
}

/** Returns the last reported fault, unless that was an orderly shutdown. */
export function repairableFault({ lastFault }: Diagnosis): string | undefined {
  return isHostShutdown(lastFault) ? undefined : lastFault;
}

/** Returns the step that brings the node, or its manager, back with all its data. */
export function returnStep(diagnosis: Diagnosis): Step {
  const { name, argument, condition } = diagnosis;
  if (diagnosis.isHeld) {
    const text = `Wait for the reboot, takeover or hand-back of ${name}. If it will not return, end its hold:`;
    return { text, command: `skein node update --availability active ${argument}` };
  }
  if (diagnosis.symptom) return repairStep(name, diagnosis.symptom);
  const command = "skein doctor";
  const repair = { text: `Repair the fault that ${name} has reported. On ${name}:`, command };
  switch (condition) {
    case "ready":
      return { text: `Check the daemon and the network of ${name}. On ${name}:`, command };
    case "unknown":
    case "disconnected":
      return { text: `Wait until ${name} has connected to the leader, or is down.` };
    case "diskFailed": {
      if (isDeviceError(diagnosis.lastFault ?? "")) return repairStep(name, { kind: "diskErrors" });
      // A restart of the daemon on that disk would take the traffic from its containers.
      const text = `Free space on ${name}, or repair its disk. It then resumes without a restart. On ${name}:`;
      return { text, command };
    }
    case "unfit":
      return { text: `Wait: the fault of ${name} has ended, and it returns automatically.` };
    case "faulty":
      return repair;
    case "rebooting":
      return { text: `Wait for ${name} to boot. It has ${REBOOT_MS / 60_000} minutes for that.` };
    case "poweringOff":
    case "silent":
      return repairableFault(diagnosis) === undefined
        ? { text: `Start ${name}, or restore its network.` }
        : repair;
    case "removed": {
      const text = `Let ${name} join again, with its disk. Its volumes are then found.`;
      return { text, command: "skein node add root@HOST" };
    }
    default:
      return unreachable(condition);
  }
}

/** Comes before any step that gives up the node's data. */
export function fenceStep({ name }: Diagnosis): Step {
  return { text: `Switch ${name} off. If it is only cut off, its containers still run.` };
}

export function replaceCommand({ argument }: Diagnosis, login = "root@HOST"): string {
  return `skein node replace ${argument} ${login}`;
}

/** For views that have room for only one step. */
export function mainStep(diagnosis: Diagnosis): Step {
  if (!mayBeLost(diagnosis) || needsRepair(diagnosis)) return returnStep(diagnosis);
  return { text: `If ${diagnosis.name} is lost, replace it:`, command: replaceCommand(diagnosis) };
}

/** Says why a command must not treat the node as lost, and what to do instead. */
export function lossRefusal(diagnosis: Diagnosis): string | undefined {
  if (mayBeLost(diagnosis)) return undefined;
  const { name, condition, lastFault = "" } = diagnosis;
  const step = stepSentence(returnStep(diagnosis));
  if (diagnosis.isHeld) return `${name} is held, not lost. ${step}`;
  if (condition === "rebooting") return `${name} is rebooting, not lost. ${step}`;
  if (CONDITIONS[condition].presence === "down")
    return `${name} is connected, not lost: it reports "${lastFault}". ${step}. To give up its data instead, switch it off first`;
  return `${name} is not down. To replace a running host, run "skein node replace --move-volumes ${diagnosis.argument} root@HOST"`;
}

export function needsRepair(diagnosis: Diagnosis): boolean {
  return (repairableFault(diagnosis) ?? diagnosis.symptom) !== undefined;
}
