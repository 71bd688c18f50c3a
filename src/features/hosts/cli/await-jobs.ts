import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import { filterQuery } from "../../../cli/flags/filter-flag.ts";
import { jobsOn } from "../core/reboot.ts";
import { waitFor } from "./host-loop.ts";
import type { Service } from "../../../cli/engine-api/service.ts";

export async function findJobs(
  { client }: CommandContext,
  { ID }: Node,
): Promise<readonly string[]> {
  const tasks = await client.get<Task[]>("/tasks", { filters: filterQuery([["node", ID]]) });
  return jobsOn({ services: await client.get<Service[]>("/services"), tasks }, ID);
}

export function waitForJobs(context: CommandContext, node: Node, limitMs: number): Promise<void> {
  const advice = "Try again later, raise --timeout, or interrupt the job with --force.";
  return waitFor(context, { limitMs, advice, what: "its jobs" }, async () => {
    const jobs = await findJobs(context, node);
    return jobs.length > 0 ? `${jobs.join(", ")} still running` : undefined;
  });
}
