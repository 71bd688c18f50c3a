import { defineCommand, refuse, PLAN_FLAG } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { filterQuery } from "../../../../cli/flags/filter-flag.ts";
import { countFlag, switchFlag } from "../../../../cli/flags/flag.ts";
import { ago } from "../../../../cli/format/ago.ts";
import { LISTING_FLAGS } from "../../../../cli/format/listing-flags.ts";
import { printListing, type ListingStyle, type Row } from "../../../../cli/format/listing.ts";
import { readProjectName } from "../files/read-project.ts";
import {
  PROJECT_FLAGS,
  ROLLOUT_FLAGS,
  timeoutOf,
  TAKE_LOCK_FLAG,
} from "../project/project-flags.ts";
import type { ProjectRecord, Release } from "../../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { timestampMs } from "../../../../model/time.ts";
import { authorOf, changesOf, resultOf } from "../../../../model/projects/releases.ts";
import { listNames } from "../../../../base/text.ts";
import { downServices } from "./down-services.ts";
import { listProjects, readProjectRecord } from "../project/project-client.ts";

const IGNORED = "Accepted for docker compose's command lines, and ignored";
const NO_RECORDS = "the managers keep no record of projects: upgrade them to 0.3.0 or newer";

export const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the projects of the cluster",
  examples: [
    ["skein compose ls", "Projects with their running tasks and last release"],
    ["skein compose ls --all", "Also those that are down"],
  ],
  seeAlso: ["skein compose history   list the releases of a project"],
  arity: { least: 0, most: 0 },
  flags: {
    ...Object.fromEntries(
      Object.entries(PROJECT_FLAGS).map(([key, flag]) => [key, { ...flag, heading: IGNORED }]),
    ),
    all: switchFlag("all", "Also list projects without services", { short: "a" }),
    quiet: switchFlag("quiet", "Print only the names", { short: "q" }),
    format: LISTING_FLAGS.format,
  },
  run: async ({ client, stdout, clock }, { all = false, quiet = false, format }) => {
    const projects = (await listProjects(client)) ?? refuse(NO_RECORDS);
    const filters = filterQuery([["label", STACK_LABEL]]);
    const services = await client.get<Service[]>("/services", { filters, status: true });
    const down = await downServices(client, services);
    const rows = projects
      .map((each) => ({
        Name: each.name,
        Status: statusOf(each, services, down),
        ...releaseRow(each.releases.at(-1), clock.wallMs()),
      }))
      .filter(({ Status: status }) => all || status !== "down");
    const style = styleOf(["Name", "Status", "Release", "Result", "Created"]);
    printListing(stdout, rows, style, quiet ? "{{.Name}}" : format);
  },
});

export const history = defineCommand({
  name: "history",
  usage: "[OPTIONS]",
  summary: "List the last ten releases of the project",
  examples: [
    ["skein compose history", "Releases of the project in this directory"],
    ["skein compose history -p shop", "Without its files"],
  ],
  seeAlso: ["skein compose rollback   return to a release"],
  arity: { least: 0, most: 0 },
  flags: { ...PROJECT_FLAGS, format: LISTING_FLAGS.format },
  run: async (context, flags) => {
    const name = await readProjectName(context, flags);
    const { releases } = (await readProjectRecord(context.client, name)) ?? refuse(NO_RECORDS);
    if (releases.length === 0)
      refuse(`project ${name} has no release: the next '${context.program} up' records one`);
    const rows = releases.map((each) => releaseRow(each, context.clock.wallMs()));
    printListing(context.stdout, rows, styleOf(RELEASE_COLUMNS), flags.format);
  },
});

export const rollback = defineCommand({
  name: "rollback",
  usage: "[OPTIONS]",
  summary: "Return the project to an earlier release",
  details:
    "Restores the services of the release with their images, configs and secrets, and removes " +
    "those that were added since. It needs no source and runs no job. With --data, it also stops the project, " +
    "returns the volumes with a history to the end of that release, and keeps their present data as VOLUME.replaced-ID.",
  examples: [
    ["skein compose rollback", "Return to the last successful release before the current one"],
    ["skein compose rollback --data", "Also undo its migration, and every write since"],
    ["skein compose rollback -p shop --to 4 --plan", "See what a return to release 4 would change"],
  ],
  seeAlso: ["skein compose history   list the releases"],
  arity: { least: 0, most: 0 },
  flags: {
    ...PROJECT_FLAGS,
    to: countFlag("to", "Return to this release", { takes: "release" }),
    data: switchFlag("data", "Also return the data to the end of that release"),
    yes: switchFlag("yes", "Do not ask before writes are given up, or a directory is moved", {
      short: "y",
    }),
    plan: PLAN_FLAG,
    ...ROLLOUT_FLAGS,
    takeLock: TAKE_LOCK_FLAG,
  },
  run: async (context, flags) => {
    const { to, plan = false, withRegistryAuth = false, takeLock = false } = flags;
    const name = await readProjectName(context, flags);
    const { data: withData = false, yes = false } = flags;
    const options = { name, to, plan, withData, yes, withRegistryAuth, timeout: timeoutOf(flags) };
    const { withProject } = await import("../project/project-lock.ts");
    const { rollBack } = await import("./roll-back.ts");
    await withProject(
      context,
      name,
      { ...options, takeLock, command: "rollback" },
      (held, locked) => (held.record ? rollBack(locked, held, options) : refuse(NO_RECORDS)),
    );
  },
});

const RELEASE_COLUMNS = ["Release", "Created", "Author", "Commit", "Result", "Changes"];

function styleOf(columns: readonly string[]): ListingStyle {
  const all = [...columns, ...RELEASE_COLUMNS, "Time"];
  return {
    table: columns.map((each) => `{{.${each}}}`).join("\t"),
    headings: Object.fromEntries(all.map((each) => [each, each.toUpperCase()])),
  };
}

function releaseRow(release: Release | undefined, nowMs: number): Row {
  if (!release) return Object.fromEntries([...RELEASE_COLUMNS, "Time"].map((each) => [each, ""]));
  const time = new Date(timestampMs(release.at)).toISOString();
  return {
    Release: String(release.number),
    Created: ago(time, nowMs),
    Time: time,
    Author: authorOf(release),
    Commit: release.commit,
    Result: resultOf(release),
    Changes: changesOf(release),
  };
}

function statusOf(
  { name, lock }: ProjectRecord,
  services: readonly Service[],
  down: readonly Service[],
): string {
  if (lock) return `${lock.command} by ${authorOf(lock)}`;
  const own = services.filter(({ Spec: spec }) => spec.Labels?.[STACK_LABEL] === name);
  const count = own.reduce((sum, each) => sum + (each.ServiceStatus?.RunningTasks ?? 0), 0);
  if (own.length === 0) return "down";
  const names = own.filter((each) => down.includes(each)).map(({ Spec: spec }) => spec.Name ?? "");
  if (names.length > 0) return `degraded(${count}): ${listNames(names, 2)} down`;
  return count === 0 ? "stopped" : `running(${count})`;
}
