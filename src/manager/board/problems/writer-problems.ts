import { capitalized } from "../../../model/board/text.ts";
import { describePause } from "../../../model/status/writer-pause.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";
import type { Finding, Situation } from "../situation.ts";

/** Reports a pause while the cluster has backups or entry jobs that it stops. */
export function writerProblems({ tx, facts }: Situation): readonly Finding[] {
  const pause = facts.writerPause(tx);
  if (!pause) return [];
  const paused = [
    ...(pause.includesBackups ? ["backups"] : []),
    ...(tx.services.all().some(({ spec }) => isEntryJob(spec)) ? ["entry jobs"] : []),
  ];
  if (paused.length === 0) return [];
  const { reason, condition, command } = describePause(pause);
  return [
    {
      key: "writer",
      tone: "failed",
      title: `${capitalized(paused.join(" and "))} are paused`,
      detail: `${capitalized(reason)}.`,
      advice: `${condition}:`,
      command,
    },
  ];
}
