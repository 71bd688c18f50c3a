import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { capitalized } from "../../../../model/board/text.ts";
import { copySentence } from "../../../volumes/cli/surviving-copies.ts";
import { homeOf } from "../../../volumes/cli/volume-client.ts";
import { scopedName } from "../../core/model.ts";
import type { Project } from "../files/read-project.ts";
import { existingVolumes } from "../project/project-volumes.ts";
import type { SurvivingCopy } from "../../../../model/generated/types.ts";
import type { ConsentFlags, EffectList } from "../project/effect-list.ts";

/** A copy of a volume without a home, which the deployment makes its home. */
export interface Survivor {
  readonly name: string;
  readonly copy: SurvivingCopy;
}

/** Offers the surviving copies of the project's volumes. Refuses if the user has yet to decide on one. */
export async function offerCopies(
  context: CommandContext,
  project: Project,
  { yes, plan }: ConsentFlags,
  effects: EffectList,
): Promise<readonly Survivor[]> {
  const survivors: Survivor[] = [];
  for (const volume of await existingVolumes(context, mountedNames(project))) {
    const copy = volume.survivors.find(({ isOffered }) => isOffered);
    if (!copy || survivors.some((each) => each.copy.volumes.includes(volume.name))) continue;
    const problem = escapeForTerminal(context.stderr, volume.problem);
    // A home may return, and tasks wait for it anyway.
    if (plan || homeOf(volume)) {
      context.stderr.write(`WARNING: ${problem}\n`);
      continue;
    }
    if (await context.client.isDeployer()) refuse(`${capitalized(problem)}. This needs an admin`);
    const refusal = `${capitalized(problem)}. Then repeat this command`;
    if (yes || !context.ask || volume.copies.some(({ role }) => role === "other")) refuse(refusal);
    effects.ask({ text: `${copySentence(context, copy)} Use it?`, refusal });
    survivors.push({ name: volume.name, copy });
  }
  return survivors;
}

function mountedNames({ name: stack, model }: Project): ReadonlySet<string> {
  const uses = [...model.services.values()].flatMap(({ volumes = [] }) => volumes);
  return new Set(
    uses.flatMap(({ type, source = "" }) => {
      const volume = type === "volume" && model.volumes.get(source);
      return volume ? scopedName(stack, source, volume) : [];
    }),
  );
}
