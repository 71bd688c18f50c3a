import { ignoreNotFound } from "../../../../base/errors.ts";
import { defineCommand, refuse } from "../../../../cli/command.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { switchFlag } from "../../../../cli/flags/flag.ts";
import { NULL_OUTPUT } from "../../../../cli/progress/wait.ts";
import { readProjectOrName } from "../files/read-project.ts";
import { PROJECT_FLAGS } from "../project/project-flags.ts";
import { isLive } from "../../../../cli/progress/wait-stopped.ts";
import { waitForTasks } from "../stack/remove-stack.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { downProject } from "../down/down-project.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { withProgress } from "./output.ts";
import { exitCodeOfTask, findServices, replicasOf } from "./project-tasks.ts";

export const wait = defineCommand({
  name: "wait",
  usage: "[OPTIONS] SERVICE [SERVICE...]",
  summary: "Wait until the containers of services have exited",
  details:
    "Exits with the first exit code that is not 0, also if the containers have already ended. It " +
    "does not wait for the task that replaces one.",
  examples: [
    ["skein compose wait --down-project tests", "Wait for the tests, then remove the project"],
  ],
  seeAlso: ["skein compose up --exit-code-from   deploy, print the logs and wait"],
  arity: { least: 1, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    downProject: switchFlag("down-project", "Then remove the project, and keep its data"),
  },
  run: async (context, flags, keys) => {
    const { client, stdout } = context;
    const { stack, services } = await findServices(context, flags, keys);
    const removed =
      flags.downProject === true && (await readProjectOrName(context, flags, "down", keys));
    const all = await listStackObjects<Task>(client, "tasks", stack);
    const awaited = services.flatMap((service) => {
      const key = composeNameOf(stack, service);
      return keys.includes(key) ? replicasOf(service, all).map((task) => ({ key, task })) : [];
    });
    if (awaited.length === 0) refuse(`${keys.join(", ")}: there is no container to wait for`);
    const tasks = awaited.map(({ task }) => task);
    const options = { timeout: undefined, command: "the same command" };
    await waitForTasks({ ...context, stdout: NULL_OUTPUT }, stack, tasks, options);
    let code = 0;
    for (const { key, task: before } of awaited) {
      const task = isLive(before)
        ? await client.get<Task>(`/tasks/${before.ID}`).catch(ignoreNotFound)
        : before;
      const own = task && !isLive(task) ? exitCodeOfTask(task) : undefined;
      const outcome =
        own === undefined
          ? "was removed or lost, so its exit code is unknown"
          : `exited with code ${own}`;
      stdout.write(`${key} ${outcome}\n`);
      code ||= own ?? 1;
    }
    if (removed)
      await downProject(withProgress(context, flags), stack, removed.project, {
        removeOrphans: true,
        volumes: false,
      });
    if (code !== 0) throw new ExitError("", code);
  },
});
