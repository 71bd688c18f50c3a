import { listNames, textBefore } from "../../../base/text.ts";
import { isDown } from "../../../model/node/condition.ts";
import { backupProblem } from "../../../model/status/backup-status.ts";
import type { Finding, Situation } from "../situation.ts";
import { splitCommandOutput } from "../../../model/status/stored-texts.ts";
import { previewOfVolume } from "./preview-problems.ts";

/** Backups with the same cause, such as a store that is down, are one problem. */
export function backupProblems({ tx, facts }: Situation): readonly Finding[] {
  if (facts.writerPause(tx)?.includesBackups) return [];
  const byCause = new Map<string, readonly string[]>();
  for (const record of facts.backups(tx)) {
    const cause = backupProblem(record);
    if (cause !== undefined) byCause.set(cause, [...(byCause.get(cause) ?? []), record.name]);
  }
  const view = facts.volumes(tx);
  const isPreview = (name: string): boolean => previewOfVolume({ tx, facts }, name) !== undefined;
  return [...byCause].map(([cause, all]) => {
    // The key has the first name, and a preview's volume there would make the problem a mere notice.
    const names = all.toSorted((a, b) => Number(isPreview(a)) - Number(isPreview(b)));
    // The webhook gets the detail, but not the output.
    const [own, output] = splitCommandOutput(cause);
    const [homeId, ...others] = new Set(names.map((name) => view.homes.get(name)?.nodeId));
    const home = others.length === 0 ? tx.nodes.get(homeId ?? "") : undefined;
    return {
      key: `backup/${names[0] ?? ""}`,
      tone: "waiting",
      title: `The backup of ${listNames(names)} ${textBefore(cause, ":")}`,
      detail: `It ${own}.`,
      ...(output !== "" && { output: [output] }),
      advice: "To try again now:",
      command: "skein backup run",
      causeId: home && isDown(home) ? home.id : undefined,
    };
  });
}
