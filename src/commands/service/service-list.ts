import { isOlder, OLDEST_WITH_TASK_COUNTS } from "../../rpc/engine-api/version.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import { defineCommand } from "../../cli/command.ts";
import { withTaskCounts } from "../../cli/client/services.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import type { Task } from "../../cli/engine-api/task.ts";
import { OperationalError } from "../../base/errors.ts";
import { filterFlag, filterQuery } from "../../cli/flags/filter-flag.ts";
import { printListing } from "../../cli/format/listing.ts";
import { serviceRow, SERVICE_STYLE, sortServices } from "../../cli/format/objects/service-rows.ts";
import { LISTING_FLAGS, listTasks, TASK_LISTING_FLAGS } from "../../cli/format/listing-flags.ts";
import { featureSupportWarning } from "../../cli/spec/feature-support.ts";

const SHORT_ID = 12;

export const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List services",
  examples: [
    ["skein service ls", "All services with their task counts"],
    ["skein service ls --filter mode=global", "Filter by mode"],
    ["skein service ls --format '{{.Name}} {{.Replicas}}'", "Two columns, for a script"],
  ],
  seeAlso: [
    "skein service ps        list the tasks of a service",
    "skein service create    create a service",
  ],
  arity: { least: 0, most: 0 },
  flags: { filter: filterFlag(["id", "label", "mode", "name", "runtime"]), ...LISTING_FLAGS },
  run: async ({ client, stdout, stderr }, { filter, quiet = false, format }) => {
    const canCount = !quiet && !isOlder(await client.version(), OLDEST_WITH_TASK_COUNTS);
    const query = { filters: filterQuery(filter), ...(canCount && { status: true }) };
    const services = sortServices(await client.get<Service[]>("/services", query));
    if (quiet) {
      stdout.write(services.map(({ ID: id }) => `${id.slice(0, SHORT_ID)}\n`).join(""));
      return;
    }
    const rows = (await withTaskCounts(client, services)).map(serviceRow);
    printListing(stdout, rows, SERVICE_STYLE, format);
    if (format === undefined) stderr.write(await featureSupportWarning(client, services));
  },
});

export const ps = defineCommand({
  name: "ps",
  usage: "[OPTIONS] SERVICE [SERVICE...]",
  summary: "List the tasks of one or more services",
  details:
    "Earlier tasks of a slot are listed below the current task, marked with \\_. ERROR shows " +
    "why a task failed or is pending.",
  examples: [
    ["skein service ps web", "All tasks, including finished ones"],
    ["skein service ps --filter desired-state=running web", "Only tasks that should be running"],
    ["skein service ps --no-trunc web", "Show full error messages"],
  ],
  seeAlso: [
    "skein node ps           list the tasks of a node",
    "skein service inspect   show the specification",
  ],
  arity: { least: 1, most: Infinity },
  shortNames: { of: "service", in: "all" },
  flags: {
    filter: filterFlag(["desired-state", "id", "name", "node"]),
    ...TASK_LISTING_FLAGS,
  },
  run: async (context, flags, names) => {
    const { client } = context;
    const { services, missing } = await findServices(client, names);
    const ids = services.map(({ ID: id }) => id);
    if (ids.length === 0) throw new OperationalError("notFound", missing.join("\n"));
    const filters = filterQuery([
      ...(flags.filter ?? []),
      ...ids.map((id) => ["service", id] as const),
    ]);
    const tasks = await client.get<Task[]>("/tasks", { filters });
    // Print full IDs with --quiet, for use in other commands. Docker does this only for `service
    // ps`.
    const noTrunc = flags.quiet === true || flags.noTrunc === true;
    await listTasks(context, tasks, { ...flags, noTrunc });
    if (flags.quiet !== true && flags.format === undefined)
      context.stderr.write(await featureSupportWarning(client, services));
    if (missing.length > 0) throw new OperationalError("notFound", missing.join("\n"));
  },
});

/** Resolves IDs, names or ID prefixes. `missing` has an error line for each unknown service. */
async function findServices(
  client: EngineClient,
  names: readonly string[],
): Promise<{ readonly services: readonly Service[]; readonly missing: readonly string[] }> {
  const pairs = (key: string): (readonly [string, string])[] => names.map((name) => [key, name]);
  const byId = await client.get<Service[]>("/services", { filters: filterQuery(pairs("id")) });
  const byName = await client.get<Service[]>("/services", { filters: filterQuery(pairs("name")) });
  const services = new Map<string, Service>();
  const missing: string[] = [];
  for (const name of names) {
    const found =
      byId.find((service) => service.ID === name) ??
      byName.find((service) => service.Spec.Name === name) ??
      byId.find((service) => service.ID.startsWith(name));
    if (found) services.set(found.ID, found);
    else missing.push(`no such service: ${name}`);
  }
  return { services: [...services.values()], missing };
}
