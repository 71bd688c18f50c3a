import { OperationalError } from "../../base/errors.ts";
import { isHealthOverdue, troubleIn } from "../../model/status/stored-texts.ts";
import { checkOutputIn } from "../../model/task/check-output.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { CommandContext } from "../command.ts";
import type { Task } from "../engine-api/task.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { isCurrent } from "../progress/task-failure.ts";
import type { LastOutput } from "./last-output.ts";

/** The task's node may be unreachable. */
const TIMEOUT_MS = 5000;

/** Fetches the output of a failing health check, if the caller may inspect that container. */
export async function checkOutput(
  { client, clock, interrupt }: CommandContext,
  kind: "service" | "task",
  id: string,
): Promise<LastOutput | undefined> {
  const filters = filterQuery([[kind === "task" ? "id" : "service", id]]);
  try {
    const task = (await client.get<Task[]>("/tasks", { filters }))
      .filter(isCurrent)
      .find(({ Status: { Err } }) => troubleIn(Err) === "unhealthy" || isHealthOverdue(Err));
    const containerId = task?.Status.ContainerStatus?.ContainerID;
    if (!task || containerId === undefined) return undefined;
    const path = `/containers/${encodeURIComponent(containerId)}/json`;
    const Lines = checkOutputIn(
      await withDeadline(clock, TIMEOUT_MS, interrupt, (signal) =>
        client.get(path, {}, {}, signal),
      ),
    );
    return Lines.length > 0 ? { TaskID: task.ID, Lines } : undefined;
  } catch (error) {
    if (error instanceof OperationalError && error.code !== "cancelled") return undefined;
    throw error;
  }
}
