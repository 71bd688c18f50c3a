import { err, ok, type Result } from "../../../../base/result.ts";
import { defineCommand, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { formatChoices, listFlag, switchFlag } from "../../../../cli/flags/flag.ts";
import { listTasks, TASK_LISTING_FLAGS } from "../../../../cli/format/listing-flags.ts";
import type { ListingStyle, Row } from "../../../../cli/format/listing.ts";
import { TASK_STYLE } from "../../../../cli/format/objects/task-rows.ts";
import { isCurrent } from "../../../../cli/progress/task-failure.ts";
import { must } from "../../../../base/assert.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { ignoreFailure } from "../../../images/cli/inspect-image.ts";
import { ACCEPTED, PROJECT_FLAGS } from "../project/project-flags.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { containerIdOf, originOf } from "../project/containers.ts";
import { findServices } from "./project-tasks.ts";
import { STATES, stateOf, withComposeFields } from "./ps-rows.ts";

/** The container's node may be unreachable. */
const INSPECT_MS = 2000;

const STYLE: ListingStyle = {
  table: TASK_STYLE.table.replace("{{.Error}}", "{{.Health}}\t{{.Error}}"),
  headings: {
    ...TASK_STYLE.headings,
    ...Object.fromEntries(
      ["Project", "Service", "State", "Status", "Health", "Publishers"].map((each) => [
        each,
        each.toUpperCase(),
      ]),
    ),
    ExitCode: "EXIT CODE",
  },
};

export const ps = defineCommand({
  name: "ps",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "List the tasks of the project",
  details:
    "Templates and JSON also have Compose's fields Project, Service, State, Status, Health, " +
    "ExitCode and Publishers.",
  examples: [
    ["skein compose ps", "Current tasks with their nodes, health and ports"],
    ["skein compose ps --all migrate", "One service, including finished tasks"],
    ["skein compose ps --services --status running", "Names of the services that run"],
  ],
  seeAlso: ["skein stack services   list the services with their replica counts"],
  arity: { least: 0, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    all: switchFlag("all", "Include finished and failed tasks, and those of run", { short: "a" }),
    filter: listFlag("filter", "Same as --status, written status=STATE", (text) =>
      text.startsWith("status=")
        ? parseState(text.slice("status=".length))
        : err("it must be status=STATE"),
    ),
    services: switchFlag("services", "Print only the names of the services"),
    status: listFlag(
      "status",
      "List only tasks in this state, such as running or exited",
      parseState,
    ),
    ...TASK_LISTING_FLAGS,
    orphans: switchFlag("orphans", "Include services that are not in the files", ACCEPTED),
  },
  run: async (context, flags, keys) => {
    const { stack, services } = await findServices(context, flags, keys, flags.all);
    const byId = new Map(services.map((each) => [each.ID, each]));
    const serviceOf = (task: Task): Service => must(byId.get(task.ServiceID), "it is listed");
    const states = [...(flags.status ?? []), ...(flags.filter ?? [])];
    const isShown = (task: Task): boolean =>
      states.length > 0 ? states.includes(stateOf(task)) : flags.all === true || isCurrent(task);
    const all = await listStackObjects<Task>(context.client, "tasks", stack);
    const tasks = all.filter((task) => byId.has(task.ServiceID) && isShown(task));
    if (flags.services === true) {
      const names = new Set(tasks.map((task) => originOf(stack, serviceOf(task))));
      for (const name of [...names].sort()) context.stdout.write(`${name}\n`);
      return;
    }
    const showsHealth =
      flags.quiet !== true && /^(?!.*{{)|Health|Status|json/s.test(flags.format ?? "");
    const checked = await withHealthCheck(context, showsHealth ? tasks : []);
    const extend = (row: Row, task: Task): Row =>
      withComposeFields(row, task, {
        stack,
        service: serviceOf(task),
        hasCheck: checked.has(task),
      });
    await listTasks(context, tasks, { ...flags, layout: { style: STYLE, extend } }, services);
  },
});

function parseState(text: string): Result<string, string> {
  return STATES.some((each) => each === text)
    ? ok(text)
    : err(`it must be ${formatChoices(STATES)}`);
}

/** Returns the running tasks that have a health check. For that of an image, it asks one container. */
async function withHealthCheck(
  { client, clock, interrupt }: CommandContext,
  tasks: readonly Task[],
): Promise<ReadonlySet<Task>> {
  const inspect = (task: Task): Promise<boolean | undefined> =>
    withDeadline(clock, INSPECT_MS, interrupt, async (signal) => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of client.stream(
        `/containers/${containerIdOf(task)}/json`,
        {},
        signal,
      ))
        chunks.push(chunk);
      const found = JSON.parse(Buffer.concat(chunks).toString()) as { State?: { Health?: object } };
      return Boolean(found.State?.Health);
    }).catch(ignoreFailure);
  const byImage = new Map<string, Promise<boolean | undefined>>();
  const checked = new Set<Task>();
  const check = async (task: Task): Promise<void> => {
    const { Image: image = "", Healthcheck: health } = task.Spec.ContainerSpec ?? {};
    const [kind] = health?.Test ?? [];
    if (kind === undefined && !byImage.has(image)) byImage.set(image, inspect(task));
    if (kind === undefined ? await byImage.get(image) : kind !== "NONE") checked.add(task);
  };
  await Promise.all(tasks.filter((task) => stateOf(task) === "running").map(check));
  return checked;
}
