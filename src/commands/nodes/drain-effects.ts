import type { CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import type { PlannedMove } from "../../cli/plan/plan-types.ts";
import { readPlan } from "../../cli/plan/show-plan.ts";
import { writeLines } from "../../cli/format/terminal-text.ts";

export interface DrainEffects {
  /** The new home's name, by volume. */
  readonly targets: ReadonlyMap<string, string | undefined>;
  /** A sentence for each task that no other node could run. */
  readonly stranded: readonly string[];
}

/** Asks the leader about a drain after these moves. Rejects if one of them is impossible. */
export async function drainEffects(
  context: CommandContext,
  { ID, Spec }: Node,
  moves: readonly PlannedMove[],
): Promise<DrainEffects> {
  const drained = { ID, Spec: { ...Spec, Availability: "drain" } };
  const { objects, tasks } = await readPlan(context, { Volumes: moves, Nodes: [drained] });
  const volumes = objects.filter(({ kind }) => kind === "volume");
  return {
    targets: new Map(volumes.map(({ name, fields }) => [name, fields[0]?.after])),
    stranded: tasks.flatMap(({ name, from, reason }) =>
      from && reason ? `${name} would stop: ${reason}` : [],
    ),
  };
}

export function printLines({ stdout }: CommandContext, lines: readonly string[]): void {
  writeLines(stdout, lines);
}
