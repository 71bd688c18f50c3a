import type { CommandContext } from "../../../../cli/command.ts";
import {
  missingSubstitutions,
  unseenPaths,
  unseenSubstitution,
  unsentChanges,
} from "../../core/up/substitutes.ts";
import { findComposeFolder } from "../project/docker-compose.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import type { EffectList } from "../project/effect-list.ts";
import type { Binds } from "./apply-paths.ts";

/** Adds effects if edits are left out, or other files take the place of data that may exist. */
export async function confirmPaths(
  context: CommandContext,
  { decision, compared, traces }: Binds,
  effects: EffectList,
): Promise<void> {
  const unsent = unsentChanges(decision, compared);
  writeLines(
    context.stderr,
    unsent.map((text) => `${text}.`),
  );
  if (unsent.length > 0)
    effects.add({
      cost: "data",
      text: "omits local edits",
      question: "Continue without these changes?",
      refusal: 'Nothing was changed. To continue without these changes, run "skein up --yes"',
    });
  const unseen = unseenPaths(decision, compared, traces);
  const folder = unseen.length > 0 ? await findComposeFolder(context, decision.project) : undefined;
  const all = missingSubstitutions(decision, compared).concat(
    unseenSubstitution(unseen, decision, folder) ?? [],
  );
  if (all.length === 0) return;
  writeLines(
    context.stderr,
    all.map(({ text }) => `${text}.`),
  );
  const refusal = 'Nothing was changed. To continue without that data, run "skein up --yes"';
  effects.add({
    cost: "data",
    text: "starts without files that may exist",
    question: "Continue without that data?",
    refusal,
    sparesScripts: all.every(({ needsConsent }) => !needsConsent),
  });
}
