import { ENTRY_PATH, type EntryStatusJson } from "../../api/json/entry-json.ts";
import { defineCommand, entryOf, type CommandGroup } from "../../cli/command.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { LISTING_FLAGS } from "../../cli/format/listing-flags.ts";
import { printListing, type ListingStyle } from "../../cli/format/listing.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { disable, enable } from "./enable.ts";
import { add, remove } from "./names.ts";
import { PRIVATE_LIST, isPrivate, refusedText } from "./record-plan.ts";

const STYLE: ListingStyle = {
  table: "{{.Hostname}}\t{{.Addresses}}\t{{.Listed}}\t{{.Reason}}",
  headings: {
    ID: "ID",
    Hostname: "HOSTNAME",
    Addresses: "ADDRESSES",
    Listed: "LISTED",
    Reason: "REASON",
  },
};

const NO_JOB =
  "No job applies these addresses. To keep DNS up to date, run 'skein entry enable PROVIDER'.";

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the addresses to which visitors should be sent",
  details:
    "A node is listed while it is up, not unfit, drained or held, and runs the proxy if that is enabled. " +
    "A job with --run-on entry runs at each change, for example to update DNS. 'skein entry' is short for this command.",
  examples: [
    ["skein entry ls", "The nodes, and whether the jobs have applied the list"],
    ["skein entry ls -q", "Only the addresses"],
    [
      "skein entry ls --adopt",
      "Resume the jobs after the only manager has moved to another machine",
    ],
  ],
  seeAlso: [
    "skein node update   set a node's public address: --label-add skein.entry=203.0.113.7",
    "skein job logs      show the output of a job's run",
  ],
  arity: { least: 0, most: 0 },
  flags: {
    ...LISTING_FLAGS,
    quiet: switchFlag("quiet", "Print only the listed addresses", { short: "q" }),
    adopt: switchFlag(
      "adopt",
      "Resume paused entry jobs and backups, in place of any other cluster",
    ),
  },
  run: async ({ client, stdout, stderr }, { quiet = false, adopt = false, format }) => {
    const { Addresses, Nodes, Jobs, Pause } = await (adopt
      ? client.post<EntryStatusJson>(`${ENTRY_PATH}/adopt`, undefined)
      : client.get<EntryStatusJson>(ENTRY_PATH));
    if (Pause)
      stderr.write(`WARNING: entry jobs are paused: ${escapeForTerminal(stderr, Pause)}\n`);
    if (quiet) {
      stdout.write(Addresses.map((address) => `${address}\n`).join(""));
      return;
    }
    const rows = Nodes.map(({ ID, Hostname, Addresses: own, Listed, Reason }) => ({
      ID,
      Hostname,
      Addresses: own.join(", "),
      Listed: Listed ? "yes" : "no",
      Reason,
    }));
    printListing(stdout, rows, STYLE, format);
    if (format !== undefined) return;
    const lines = escapeForTerminal(stdout, Jobs).map(
      ({ Name, Applied, Detail, Names = [], RefusedNames = [] }) =>
        [
          `${Name} has ${Applied ? "" : "not "}applied the list: ${Detail}`,
          ...(Names.length > 0 ? [`It follows ${Names.join(", ")}`] : []),
          ...RefusedNames.map(refusedText),
        ].join("\n"),
    );
    stdout.write(`\n${lines.join("\n") || NO_JOB}\n`);
    if (isPrivate(Addresses)) stderr.write(`${PRIVATE_LIST}\n`);
  },
});

export const entry: CommandGroup = {
  name: "entry",
  summary: "Send visitors to the hosts that work",
  commands: [list, enable, disable, add, remove].map(entryOf),
  fallback: list,
};
