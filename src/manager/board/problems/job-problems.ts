import type { BoardService } from "../../../model/board/messages.ts";
import { capitalized } from "../../../model/board/text.ts";
import { JobRun_State, type JobRun, type Service } from "../../../model/generated/types.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { runText } from "../../orchestrator/schedules/run-text.ts";
import { unresolvedRun } from "../../orchestrator/schedules/runs.ts";
import { newestOf } from "../../orchestrator/task-order.ts";
import { awaitedNodeId } from "../../recovery/awaited-node.ts";
import type { Finding, Situation } from "../situation.ts";
import { hasFailed } from "../../orchestrator/health/failures.ts";

/** Reports an invalid schedule, and a run that did not succeed until a later one has. */
export function jobProblems(
  situation: Situation,
  service: Service,
  { id, name }: BoardService,
): readonly Finding[] {
  if (!isScheduledJob(service.spec)) return [];
  const history = situation.facts.jobHistory(situation.tx, id);
  if (!history) return [];
  if (history.error !== "") {
    return [
      {
        key: `schedule/${id}`,
        tone: "failed",
        title: `The schedule of ${name} is invalid`,
        detail: `${capitalized(history.error)}.`,
        command: `skein service update --schedule "0 3 * * *" ${name}`,
        serviceId: id,
      },
    ];
  }
  const run = unresolvedRun(history);
  if (!run) return [];
  const problem = { detail: `${capitalized(runText(run))}.`, serviceId: id };
  if (run.state === JobRun_State.FAILED) {
    return [
      {
        ...problem,
        key: `run-failed/${id}`,
        tone: "failed",
        title: `A run of ${name} failed`,
        output: outputOf(situation, id, run),
        command: `skein job logs --run ${run.number} ${name}`,
      },
    ];
  }
  const isMissed = run.state === JobRun_State.MISSED;
  return [
    {
      ...problem,
      key: `run-${isMissed ? "missed" : "overlap"}/${id}`,
      tone: "waiting",
      title: isMissed ? `${name} missed a run` : `${name} ran longer than its schedule allows`,
      ...(isMissed
        ? { advice: "To run it now:", command: `skein job run ${name}` }
        : { command: `skein explain ${name}`, causeId: blockingNodeId(situation, id) }),
    },
  ];
}

/** A run that waits for a down node makes the schedule skip the next ones. */
function blockingNodeId({ tx, facts }: Situation, serviceId: string): string | undefined {
  const view = facts.volumes(tx);
  return tx.tasks
    .ofService(serviceId)
    .map((task) => awaitedNodeId(view, task))
    .find(Boolean);
}

function outputOf({ tx, facts }: Situation, serviceId: string, run: JobRun): readonly string[] {
  const tasks = tx.tasks.ofService(serviceId);
  const failed = newestOf(
    tasks.filter((task) => (task.jobIteration?.index ?? 0) === run.number && hasFailed(task)),
  );
  return (failed && facts.lastOutput(failed.id)) ?? [];
}
