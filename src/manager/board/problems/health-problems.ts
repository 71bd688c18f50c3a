import type { BoardService, Problem } from "../../../model/board/messages.ts";
import { counted, taskLabel } from "../../../model/board/text.ts";
import { TROUBLES } from "../../../model/status/stored-texts.ts";
import { explainHealth } from "../../orchestrator/explain/explain-health.ts";
import type { Situation } from "../situation.ts";

const MAX_TASK_IDS = 200;
const VERBS = {
  unhealthy: ["fails its health check", "fail their health checks"],
  silent: ["has stopped answering", "have stopped answering"],
} as const;

/** Reports running tasks that fail their checks or do not answer. */
export function healthProblems(
  { tx, projection, facts }: Situation,
  { id, name }: BoardService,
): readonly Problem[] {
  return TROUBLES.flatMap((trouble): readonly Problem[] => {
    const tiles = projection.suspectsOf(id).filter((tile) => tile.trouble === trouble);
    const [first, second] = tiles;
    if (!first) return [];
    const [one, many] = VERBS[trouble];
    const tasks = tiles.flatMap((tile) => tx.tasks.get(tile.id) ?? []);
    return [
      {
        key: `${trouble}/${id}`,
        tone: "failed",
        title: second
          ? `${counted(tiles.length, "task")} of ${name} ${many}`
          : `${taskLabel(first)} ${one}`,
        detail: explainHealth(tx, tasks).join(" "),
        serviceId: id,
        taskIds: tiles.slice(0, MAX_TASK_IDS).map((tile) => tile.id),
        ...(trouble === "unhealthy"
          ? { output: facts.checkOutput(first.id) ?? [], command: `skein explain ${name}` }
          : {
              advice: "To replace the service's tasks:",
              command: `skein service update --force ${name}`,
              action: { kind: "restart", id },
            }),
      },
    ];
  });
}
