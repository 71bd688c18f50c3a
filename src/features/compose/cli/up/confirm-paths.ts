import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { confirm } from "../../../../cli/prompts/confirm.ts";
import type { Comparisons, PathDecision } from "../../core/up/decide-paths.ts";
import type { Traces } from "../../core/up/path-history.ts";
import {
  missingSubstitutions,
  unseenPaths,
  unseenSubstitution,
  unsentChanges,
} from "../../core/up/substitutes.ts";
import { findComposeFolder } from "./docker-compose.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";

/** Stops before edits are left out, or other files take the place of data that may exist, unless the user agrees. */
export async function confirmPaths(
  context: CommandContext,
  decision: PathDecision,
  compared: Comparisons,
  traces: Traces,
): Promise<void> {
  const unsent = unsentChanges(decision, compared);
  for (const text of unsent) context.stderr.write(`${escapeForTerminal(context.stderr, text)}.\n`);
  if (unsent.length > 0 && (await confirm(context, "Continue without these changes?")) !== true)
    refuse('Nothing was changed. To continue without these changes, run "skein up --yes"');
  const unseen = unseenPaths(decision, compared, traces);
  const folder = unseen.length > 0 ? await findComposeFolder(context, decision.project) : undefined;
  const all = missingSubstitutions(decision, compared).concat(
    unseenSubstitution(unseen, decision, folder) ?? [],
  );
  if (all.length === 0) return;
  for (const { text } of all) context.stderr.write(escapeForTerminal(context.stderr, `${text}.\n`));
  const agrees = await confirm(context, "Continue without that data?");
  if (!(agrees ?? all.every(({ needsConsent }) => !needsConsent)))
    refuse('Nothing was changed. To continue without that data, run "skein up --yes"');
}
