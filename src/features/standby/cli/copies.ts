import { messageOf, reasonOf } from "../../../base/errors.ts";
import { listNames } from "../../../base/text.ts";
import { defineCommand, entryOf, refuse, type CommandEntry } from "../../../cli/command.ts";
import { switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import { LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { printListing, type ListingStyle } from "../../../cli/format/listing.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { requireConsent } from "../../../cli/prompts/confirm.ts";
import { instantText } from "../../../model/time.ts";
import { writeArchive } from "../../volumes/cli/volume-data.ts";
import { COPIES_PATH, followRelease, listCopies } from "./follow-release.ts";

const STYLE: ListingStyle = {
  table: "{{.ID}}\t{{.Volumes}}\t{{.Role}}\t{{.CopiedAt}}",
  headings: {
    ID: "ID",
    Volumes: "VOLUMES",
    Role: "ROLE",
    CopiedAt: "HAS WRITES UNTIL",
    Cluster: "CLUSTER",
    Path: "FILE",
  },
};
const SEE_LIST = 'see "skein volume copies ls"';

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the copies on this host's disk",
  details: "A home, or a former one, may also have later writes than its last copy to a standby.",
  examples: [["skein volume copies ls", "Find the data on a host whose cluster is lost"]],
  seeAlso: ["skein volume ls   list the volumes of a whole cluster"],
  isForOneHost: true,
  arity: { least: 0, most: 0 },
  flags: { ...LISTING_FLAGS, quiet: switchFlag("quiet", "Print only IDs", { short: "q" }) },
  run: async (context, { quiet = false, format }) => {
    const { stdout, stderr } = context;
    const copies = await listCopies(context);
    const rows = copies.map(({ poolId, volumes, role, copiedMs, clusterId, path }) => ({
      ID: poolId,
      Volumes: volumes.join(", "),
      Role: role || "unreadable",
      CopiedAt:
        copiedMs === 0 ? "" : instantText(copiedMs) + (role === "standby" ? "" : " or later"),
      Cluster: clusterId,
      Path: path,
    }));
    printListing(stdout, rows, STYLE, quiet ? "{{.ID}}" : format);
    for (const { path, problem } of escapeForTerminal(stderr, copies))
      if (problem !== "") stderr.write(`WARNING: ${path}: ${problem}\n`);
  },
});

const exportCopy = defineCommand({
  name: "export",
  usage: "[OPTIONS] VOLUME",
  summary: "Write this host's copy of a volume as a tar archive",
  examples: [["skein volume copies export -o db.tar shop_db", "Save a database from its standby"]],
  seeAlso: ["skein volume import   create a volume from the archive"],
  shortNames: { of: "copy", in: "first" },
  isForOneHost: true,
  arity: { least: 1, most: 1 },
  flags: {
    output: textFlag("output", "Write to this file instead of standard output", { short: "o" }),
    copy: textFlag("copy", "Read the copy with this ID, if the host has several"),
  },
  run: async (context, { output, copy: id }, [name = ""]) => {
    const [copy, other] = (await listCopies(context)).filter(
      ({ poolId, volumes }) => volumes.includes(name) && poolId === (id ?? poolId),
    );
    if (!copy)
      refuse(`This host has no ${id === undefined ? "" : "such "}copy of ${name}: ${SEE_LIST}`);
    if (other)
      refuse(`This host has several copies of ${name}: ${SEE_LIST}, and name one with --copy`);
    const path = `${COPIES_PATH}/${copy.poolId}/volumes/${encodeURIComponent(name)}/export`;
    await writeArchive(context, output, context.client.download(path, {})).catch(
      (error: unknown) => {
        if (reasonOf(error) !== "unreachable") throw error;
        refuse(
          `The export of ${name} is incomplete. ${messageOf(error)} If not, the copy is damaged, or its cluster still changes it: use "skein volume export" there.`,
        );
      },
    );
  },
});

const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "[OPTIONS] ID",
  summary: "Delete a copy from this host's disk",
  details: "The command asks first. If the copy is a standby in use, its cluster makes a new one.",
  examples: [
    ["skein volume copies rm 4kq0v7x1n2hc8r5m3t9wzb6ye", "Free the space of a former standby"],
  ],
  seeAlso: ["skein volume copies export   save the data first"],
  isForOneHost: true,
  arity: { least: 1, most: 1 },
  flags: { yes: switchFlag("yes", "Do not ask", { short: "y" }) },
  run: async (context, { yes = false }, [id = ""]) => {
    const copy = (await listCopies(context)).find(({ poolId }) => poolId === id);
    if (!copy) refuse(`This host has no copy with the ID ${id}: ${SEE_LIST}`);
    const what = copy.volumes.length > 0 ? `this copy of ${listNames(copy.volumes)}` : copy.path;
    if (!yes) await requireConsent(context, `Delete ${what}? It may be the only one.`);
    await context.client.delete(`${COPIES_PATH}/${id}`);
    context.stdout.write(`${id}\n`);
  },
});

const release = defineCommand({
  name: "release",
  usage: "",
  summary: "Turn the volumes that had a standby into plain Docker volumes",
  details:
    "A leave does this too. Use it on a host that had no room then, or whose volumes were in use.",
  examples: [["skein volume copies release", "Finish after freeing some space"]],
  seeAlso: ["skein volume copies export   save a volume on another disk"],
  isForOneHost: true,
  arity: { least: 0, most: 0 },
  flags: {},
  run: async (context) => {
    const problems = await followRelease(context, () =>
      context.client.post(`${COPIES_PATH}/release`, undefined),
    );
    if (problems.length > 0) refuse(problems.join("\n"));
    context.stdout.write("No volume on this host needs skeind.\n");
  },
});

const GROUP = {
  name: "copies",
  summary: "List and export the standby copies on one host, also without a cluster",
};

export const copiesEntry: CommandEntry = {
  ...GROUP,
  load: async () => ({ ...GROUP, commands: [list, exportCopy, remove, release].map(entryOf) }),
};
