import { textBefore } from "../../../base/text.ts";
import { serviceNameOf } from "../../../model/labels/stack-labels.ts";

/** Returns the names that an operand may mean, best first. A slot or count may follow: `web.3`, `web=5`. */
export function serviceKeysIn(operand: string): readonly string[] {
  const beforeCount = textBefore(operand, "=");
  // A name in a Compose file may contain dots.
  return [...new Set([beforeCount, beforeCount.replace(/\.[^.]*$/, "")])];
}

/**
 * Returns the operand with the full name of the project's service, or undefined if it names none or
 * is a full name already. `stacks` has the stack of each existing service.
 */
export function fullServiceName(
  project: string,
  operand: string,
  stacks: ReadonlyMap<string, string | undefined>,
): string | undefined {
  for (const key of serviceKeysIn(operand)) {
    if (stacks.has(key)) return undefined;
    const name = serviceNameOf(project, key);
    if (stacks.get(name) === project) return name + operand.slice(key.length);
  }
  return undefined;
}

/** The same for a volume. */
export function fullVolumeName(
  project: string,
  operand: string,
  exists: (name: string) => boolean,
): string | undefined {
  const name = `${project}_${operand}`;
  return !exists(operand) && exists(name) ? name : undefined;
}
