import { defineCommand, entryOf, type CommandGroup } from "../../../cli/command.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { printListing, type ListingStyle, type Row } from "../../../cli/format/listing.ts";
import { wrapForTerminal } from "../../../cli/format/terminal-text.ts";
import { LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { disable, enable } from "./proxy-enable.ts";
import { readProxyStatus } from "./proxy-status.ts";
import type { RouteJson } from "../json/proxy-json.ts";

const STYLE: ListingStyle = {
  table: "{{.Route}}\t{{.Service}}\t{{.Port}}\t{{.Healthy}}\t{{.Certificate}}",
  headings: {
    Route: "ROUTE",
    Service: "SERVICE",
    Port: "PORT",
    Healthy: "HEALTHY",
    Certificate: "CERTIFICATE",
    Settings: "SETTINGS",
    ExpiresAt: "EXPIRES AT",
  },
};

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the routes with their healthy tasks and certificates",
  details: "Problems and their fixes follow below the table, on stderr.",
  examples: [
    ["skein proxy ls", "All routes"],
    ["skein proxy ls --watch", "Follow a new route until it has its certificate"],
    ["skein proxy ls --format '{{.Route}} {{.ExpiresAt}}'", "The exact times of expiry"],
  ],
  seeAlso: ["skein explain SERVICE   show the routes and problems of one service"],
  arity: { least: 0, most: 0 },
  flags: { ...LISTING_FLAGS, quiet: switchFlag("quiet", "Print only routes", { short: "q" }) },
  run: async (context, { quiet = false, format }) => {
    const { State, Summary, Routes, Problems } = await readProxyStatus(context);
    const hasSettings = Routes.some(({ Settings = [] }) => Settings.length > 0);
    const style = hasSettings ? { ...STYLE, table: `${STYLE.table}\t{{.Settings}}` } : STYLE;
    printListing(context.stdout, Routes.map(routeRow), style, quiet ? "{{.Route}}" : format);
    if (quiet || format !== undefined) return;
    const notes = State === "disabled" || State === "updating" ? [Summary, ...Problems] : Problems;
    for (const note of notes) context.stderr.write(`${wrapForTerminal(context.stderr, note)}\n`);
  },
});

export const proxy: CommandGroup = {
  name: "proxy",
  summary: "Serve websites over HTTPS on every node",
  commands: [
    ...[enable, disable, list].map(entryOf),
    {
      name: "cert",
      summary: "Manage the certificates of the HTTPS proxy",
      load: async () => (await import("./cert.ts")).cert,
    },
  ],
};

function routeRow(route: RouteJson): Row {
  return {
    Route: route.Host + route.Path,
    Service: route.ServiceName,
    Port: String(route.Port),
    Healthy: route.Broken ? "broken" : `${route.HealthyTasks}/${route.DesiredTasks}`,
    Certificate: route.Certificate,
    Settings: route.Settings?.join(", ") ?? "",
    ExpiresAt: route.ExpiresAt,
  };
}
