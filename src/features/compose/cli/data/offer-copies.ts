import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { capitalized } from "../../../../model/board/text.ts";
import { askForCopy, useCopy } from "../../../volumes/cli/surviving-copies.ts";
import { homeOf } from "../../../volumes/cli/volume-client.ts";
import { scopedName } from "../../core/model.ts";
import type { Project } from "../files/read-project.ts";
import { existingVolumes } from "../project/project-volumes.ts";

/** Offers the surviving copies of the project's volumes. Refuses if the user has yet to decide on one. */
export async function offerCopies(
  context: CommandContext,
  project: Project,
  { yes = false, plan = false }: { readonly yes?: boolean; readonly plan?: boolean },
): Promise<void> {
  const { client, stderr } = context;
  const settled = new Set<string>();
  for (const volume of await existingVolumes(context, mountedNames(project))) {
    const copy = volume.survivors.find(({ isOffered }) => isOffered);
    if (!copy || settled.has(volume.name)) continue;
    const problem = escapeForTerminal(stderr, volume.problem);
    // A home may return, and tasks wait for it anyway.
    if (plan || homeOf(volume)) {
      stderr.write(`WARNING: ${problem}\n`);
      continue;
    }
    if (await client.isDeployer()) refuse(`${capitalized(problem)}. This needs an admin`);
    if (
      yes ||
      volume.copies.some(({ role }) => role === "other") ||
      !(await askForCopy(context, copy))
    )
      refuse(`${capitalized(problem)}. Then repeat this command`);
    await useCopy(context, volume.name, copy);
    for (const name of copy.volumes) settled.add(name);
  }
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
