import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import type { PreparedImages } from "../images/project-images.ts";
import { ProjectPins } from "../images/project-pins.ts";
import type { HeldProject } from "../releases/held-project.ts";
import { lostChoices, type PinnedProject } from "../../core/up/lost-choices.ts";

/** A service that needs an admin keeps nothing that a deployer chose. Its data may depend on that. */
export async function confirmOwnImages(
  context: CommandContext,
  { trust, deployersImages }: HeldProject,
  { project: { model }, unpulled }: PreparedImages,
  { existing, selected }: Pick<PinnedProject, "existing" | "selected">,
): Promise<void> {
  if (!trust) return;
  const deployersPins = new ProjectPins(context, deployersImages, existing);
  for (const text of lostChoices(trust, { model, selected, existing, unpulled, deployersPins })) {
    context.stderr.write(`${escapeForTerminal(context.stderr, text)}\n`);
    if ((await confirm(context, "Continue without it?")) !== true)
      refuse('Nothing was changed. To continue without it, run "skein up --yes"');
  }
}
