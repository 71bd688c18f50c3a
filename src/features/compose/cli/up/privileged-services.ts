import type { CommandContext } from "../../../../cli/command.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import type { PreparedImages } from "../images/project-images.ts";
import { ProjectPins } from "../images/project-pins.ts";
import type { HeldProject } from "../project/held-project.ts";
import { lostChoices, type PinnedProject } from "../../core/up/lost-choices.ts";
import type { EffectList } from "../project/effect-list.ts";

/**
 * Asks before a service that needs an admin loses an image or volume that a deployer chose, because
 * its data may depend on it.
 */
export function listLostChoices(
  context: CommandContext,
  { trust, deployersImages }: HeldProject,
  { project: { model }, unpulled }: PreparedImages,
  { existing, selected }: Pick<PinnedProject, "existing" | "selected">,
  effects: EffectList,
): void {
  if (!trust) return;
  const deployersPins = new ProjectPins(context, deployersImages, existing);
  const lost = [...lostChoices(trust, { model, selected, existing, unpulled, deployersPins })];
  writeLines(context.stderr, lost);
  if (lost.length === 0) return;
  effects.add({
    cost: "data",
    text: "drops what a deployer chose",
    question: "Continue without it?",
    refusal: 'Nothing was changed. To continue without it, run "skein up --yes"',
  });
}
