import { listNames } from "../../../../base/text.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { ProjectPlan } from "../plan/plan-project.ts";

/** An old branch, or a forgotten file, ends a standby as a deliberate change does. */
export function warnOfEndedStandbys({ stderr }: CommandContext, { steps }: ProjectPlan): void {
  const keys = steps.flatMap(({ key, kind, change: { current, spec } }) =>
    kind === "server" &&
    LABELS.standby.isSet(current?.Spec.Labels) &&
    !LABELS.standby.isSet(spec.Labels)
      ? key
      : [],
  );
  if (keys.length === 0) return;
  const text = `this release ends the standby of ${listNames(keys)}. If that is a mistake, deploy files with "standby" in x-skein again`;
  stderr.write(`WARNING: ${escapeForTerminal(stderr, text)}\n`);
}
