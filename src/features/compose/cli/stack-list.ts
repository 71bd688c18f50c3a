import { isOlder, OLDEST_WITH_TASK_COUNTS } from "../../../rpc/engine-api/version.ts";
import { defineCommand, refuse } from "../../../cli/command.ts";
import { withTaskCounts } from "../../../cli/client/services.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import { filterFlag, filterQuery } from "../../../cli/flags/filter-flag.ts";
import { printListing, type ListingStyle } from "../../../cli/format/listing.ts";
import { naturalOrder } from "../../../cli/format/natural-order.ts";
import {
  serviceRow,
  SERVICE_STYLE,
  sortServices,
} from "../../../cli/format/objects/service-rows.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { listStackObjects } from "./stack/stack-labels.ts";
import { LISTING_FLAGS, listTasks, TASK_LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { checkStackName } from "./stack-flags.ts";

const SHORT_ID = 12;

const STACK_STYLE: ListingStyle = {
  table: "{{.Name}}\t{{.Services}}",
  headings: { Name: "NAME", Services: "SERVICES" },
};

export const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List stacks",
  examples: [
    ["skein stack ls", "All stacks with their service counts"],
    ["skein stack ls --format '{{.Name}}'", "One column, for a script"],
  ],
  seeAlso: ["skein stack services   list the services of a stack"],
  arity: { least: 0, most: 0 },
  flags: { format: LISTING_FLAGS.format, watch: LISTING_FLAGS.watch },
  run: async ({ client, stdout }, { format }) => {
    const filters = filterQuery([["label", STACK_LABEL]]);
    const services = await client.get<Service[]>("/services", { filters });
    const counts = new Map<string, number>();
    for (const { Spec: spec } of services) {
      const stack = spec.Labels?.[STACK_LABEL] ?? "";
      counts.set(stack, (counts.get(stack) ?? 0) + 1);
    }
    const rows = [...counts]
      .sort(([a], [b]) => naturalOrder(a, b))
      .map(([name, count]) => ({ Name: name, Services: String(count) }));
    printListing(stdout, rows, STACK_STYLE, format);
  },
});

export const services = defineCommand({
  name: "services",
  usage: "[OPTIONS] STACK",
  summary: "List the services of a stack",
  examples: [
    ["skein stack services shop", "Services with their task counts"],
    ["skein stack services --filter mode=global shop", "Filter by mode"],
  ],
  seeAlso: ["skein stack ps   list the tasks of a stack"],
  arity: { least: 1, most: 1 },
  flags: { filter: filterFlag(["id", "label", "mode", "name"]), ...LISTING_FLAGS },
  run: async ({ client, stdout, stderr }, { filter, quiet = false, format }, [stack = ""]) => {
    checkStackName(stack);
    const canCount = !quiet && !isOlder(await client.version(), OLDEST_WITH_TASK_COUNTS);
    const found = await listStackObjects<Service>(client, "services", stack, {
      hasOneOffs: true,
      filters: filter ?? [],
      ...(canCount && { query: { status: true } }),
    });
    if (found.length === 0) {
      stderr.write(`Nothing found in stack: ${stack}\n`);
      return;
    }
    const sorted = sortServices(found);
    if (quiet) {
      stdout.write(sorted.map(({ ID: id }) => `${id.slice(0, SHORT_ID)}\n`).join(""));
      return;
    }
    const rows = (await withTaskCounts(client, sorted)).map(serviceRow);
    printListing(stdout, rows, SERVICE_STYLE, format);
  },
});

export const ps = defineCommand({
  name: "ps",
  usage: "[OPTIONS] STACK",
  summary: "List the tasks of a stack",
  details:
    "Earlier tasks of a slot are listed below the current task, marked with \\_. ERROR shows " +
    "why a task failed or is pending.",
  examples: [
    ["skein stack ps shop", "All tasks, including finished ones"],
    ["skein stack ps --filter desired-state=running shop", "Only tasks that should be running"],
  ],
  seeAlso: ["skein explain    explain the state of a service or task"],
  arity: { least: 1, most: 1 },
  flags: {
    filter: filterFlag(["desired-state", "id", "name", "node"]),
    ...TASK_LISTING_FLAGS,
  },
  run: async (context, flags, [stack = ""]) => {
    checkStackName(stack);
    const tasks = await listStackObjects<Task>(context.client, "tasks", stack, {
      filters: flags.filter ?? [],
    });
    if (tasks.length === 0) refuse(`nothing found in stack: ${stack}`);
    await listTasks(context, tasks, flags);
  },
});
