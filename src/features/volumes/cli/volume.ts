import { homeOf, removeVolume, volumePath, listVolumes, getVolumes } from "./volume-client.ts";
import { defineCommand, refuse } from "../../../cli/command.ts";
import { gather } from "../../../cli/exit.ts";
import { switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import { printListing, type ListingStyle, type Row } from "../../../cli/format/listing.ts";
import { formatBytes } from "../../../cli/format/quantity.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import { requireConsent } from "../../../cli/prompts/confirm.ts";
import { INSPECT_FLAGS, inspection } from "../../../cli/objects/inspection.ts";
import { LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { exportCommand, importCommand } from "./volume-data.ts";
import { removeLeftovers } from "./leftovers.ts";
import { move } from "./volume-move.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { lastBackupText } from "../../../model/status/backup-status.ts";
import { failoverText, standbyText } from "../../../model/status/standby-status.ts";
import type { VolumeSummary, VolumeCopy } from "../../../model/generated/types.ts";
import { volumeSummary } from "../json/volume-json.ts";
import { unusedCopyText } from "../../../model/status/survivor-text.ts";

const STYLE: ListingStyle = {
  table: "{{.Name}}\t{{.Home}}\t{{.Size}}\t{{.Copies}}\t{{.Services}}",
  headings: {
    Name: "NAME",
    Home: "HOME",
    Size: "SIZE",
    Copies: "OTHER COPIES",
    Services: "SERVICES",
    Problem: "PROBLEM",
    Path: "DIRECTORY",
    Standby: "STANDBY",
    Backup: "LAST BACKUP",
  },
};

const YES_FLAG = switchFlag("yes", "Do not ask", { short: "y" });

const list = defineCommand({
  name: "ls",
  aliases: ["list"],
  usage: "[OPTIONS]",
  summary: "List the named local volumes and the projects' directories of all nodes",
  details:
    "A volume's home is the node on which its tasks run. A node that is down is listed with " +
    "the volumes that it had. Docker Engine workers do not list theirs.",
  examples: [
    ["skein volume ls", "All volumes, and why tasks wait for any of them"],
    ["skein volume ls --format '{{.Name}} {{.Home}}'", "Two columns, for a script"],
  ],
  seeAlso: ["skein volume inspect   show the node IDs of a volume's copies"],
  arity: { least: 0, most: 0 },
  flags: { ...LISTING_FLAGS, quiet: switchFlag("quiet", "Print only names", { short: "q" }) },
  run: async ({ client, stdout, stderr, clock }, { quiet = false, format }) => {
    const volumes = await getVolumes(client, { size: !quiet });
    const table =
      STYLE.table +
      (volumes.some(({ standby }) => standby) ? "\t{{.Standby}}" : "") +
      (volumes.some(({ backup }) => backup) ? "\t{{.Backup}}" : "") +
      (volumes.some(({ path }) => path) ? "\t{{.Path}}" : "");
    const rows = volumes.map((each) => volumeRow(each, clock.wallMs()));
    printListing(stdout, rows, { ...STYLE, table }, quiet ? "{{.Name}}" : format);
    if (quiet || format !== undefined) return;
    const unused = volumes.flatMap(({ survivors }) => survivors.filter((each) => !each.isOffered));
    const lines = [
      ...volumes.flatMap(warningsOf).map((text) => `WARNING: ${text}`),
      ...[...volumes.flatMap(lossesOf), ...new Set(unused.map(unusedCopyText))].map(
        (text) => `Note: ${text}`,
      ),
    ];
    for (const line of escapeForTerminal(stderr, lines)) stderr.write(`${line}\n`);
  },
});

const inspect = defineCommand({
  name: "inspect",
  usage: "[OPTIONS] VOLUME [VOLUME...]",
  summary: "Display the copies and users of one or more volumes",
  examples: [["skein volume inspect db", "The home, other copies and services of a volume"]],
  seeAlso: ["skein volume ls   list all volumes"],
  arity: { least: 1, most: Infinity },
  shortNames: { of: "volume", in: "all" },
  flags: { format: INSPECT_FLAGS.format },
  run: inspection((client, name) => client.get<object>(volumePath(name), { size: true })),
});

const choose = defineCommand({
  name: "choose",
  usage: "[OPTIONS] VOLUME NODE",
  summary: "Make a node's copy of a volume its home",
  details:
    "No data is copied or deleted. All other copies become superseded, and tasks that use them " +
    "restart on NODE. If the volume already has a home, the command asks first.",
  examples: [["skein volume choose db host2", "Use the copy on host2"]],
  seeAlso: ["skein volume forget   start with an empty volume instead"],
  arity: { least: 2, most: 2 },
  shortNames: { of: "volume", in: "first" },
  flags: { yes: YES_FLAG },
  run: async (context, { yes = false }, [name = "", node = ""]) => {
    const { client, stdout } = context;
    const question = choiceQuestion(
      volumeSummary.read(await client.get(volumePath(name)), ""),
      node,
    );
    if (!yes && question !== undefined) await requireConsent(context, question);
    await client.post(`${volumePath(name)}/home`, undefined, { query: { node } });
    stdout.write(`${name}\n`);
  },
});

const forget = defineCommand({
  name: "forget",
  usage: "[OPTIONS] VOLUME",
  summary: "Give up a volume's data, so that its next task starts empty",
  details:
    "Use this when the volume or its node is permanently lost. No data is deleted: all copies " +
    "become superseded, and 'volume choose' can return to one. The command asks first.",
  examples: [["skein volume forget db", "Let a database start empty, to restore a dump into it"]],
  seeAlso: ["skein volume choose   use another node's copy instead"],
  arity: { least: 1, most: 1 },
  shortNames: { of: "volume", in: "first", deletes: true },
  flags: { yes: YES_FLAG },
  run: async (context, { yes = false }, [name = ""]) => {
    const { client, stdout } = context;
    const volume = volumeSummary.read(await client.get(volumePath(name)), "");
    const copies = [...volume.copies, ...volume.survivors];
    const where =
      copies.length === 0 ? "" : ` on ${copies.map((each) => each.hostname).join(", ")}`;
    if (!yes)
      await requireConsent(
        context,
        `Give up the data of ${name}${where}, and start with an empty volume?`,
      );
    await client.delete(`${volumePath(name)}/home`);
    stdout.write(`${name}\n`);
  },
});

const remove = defineCommand({
  name: "rm",
  aliases: ["remove"],
  usage: "[OPTIONS] [VOLUME...]",
  summary: "Delete one or more volumes and their data on all nodes",
  details:
    "A volume that a service mounts is not deleted, but its other copies can be. The stopped " +
    "containers of tasks that mounted a copy are deleted with it. A directory is only taken off the list: " +
    "its files stay. The command asks first. With --leftovers, it lists and deletes only old data: " +
    "superseded, replaced and surviving copies, and the originals of converted directories. What may be a volume's last copy stays.",
  examples: [
    ["skein volume rm --leftovers", "List the old data of all volumes, and free its space"],
    ["skein volume rm --superseded db", "Free the space of the old copies after a move"],
    ["skein volume rm --yes shop_db", "Delete the data of a removed stack"],
  ],
  seeAlso: ["skein volume export   save the data first"],
  arity: { least: 0, most: Infinity },
  shortNames: { of: "volume", in: "all", deletes: true },
  flags: {
    node: textFlag("node", "Delete only the copy on this node"),
    superseded: switchFlag("superseded", "Delete only superseded copies"),
    leftovers: switchFlag("leftovers", "Delete only old data, by default that of all volumes"),
    plan: switchFlag(
      "plan",
      "With --leftovers: only list them; exit with 2 if any would be deleted",
    ),
    yes: YES_FLAG,
  },
  run: async (
    context,
    { node, superseded = false, leftovers, plan = false, yes = false },
    names,
  ) => {
    const { client, stdout, stderr } = context;
    if (node === "") refuse("--node: give the name or ID of a node");
    if (leftovers && superseded) refuse("--leftovers includes --superseded: omit one of them");
    if (leftovers) return removeLeftovers(context, names, { node, plan, yes });
    if (plan) refuse("--plan needs --leftovers");
    if (names.length === 0) refuse("Name a volume, or add --leftovers to delete only old data");
    const what = superseded ? "the superseded copies" : "all data";
    const volumes = await listVolumes(client);
    const paths = new Map(volumes.map(({ name, path }) => [name, path]));
    const verb = names.every((name) => paths.get(name)) ? "Stop tracking" : "Delete";
    const question = `${verb} ${what} of ${names.join(", ")} on ${node ?? "all nodes"}?`;
    if (!yes) await requireConsent(context, question);
    const { failure } = await gather(names, async (name) => {
      await removeVolume(client, name, { node, superseded });
      stdout.write(`${name}\n`);
      for (const copy of volumes.find((each) => each.name === name)?.survivors ?? [])
        stderr.write(`WARNING: ${escapeForTerminal(stderr, unusedCopyText(copy))}\n`);
      const path = paths.get(name);
      if (path && !superseded)
        stderr.write(
          escapeForTerminal(stderr, `The files in ${path} stay: delete them on their host.\n`),
        );
    });
    if (failure) throw failure;
  },
});

export const VOLUME_COMMANDS = [
  list,
  inspect,
  move,
  exportCommand,
  importCommand,
  choose,
  forget,
  remove,
];

function choiceQuestion(chosen: VolumeSummary, node: string): string | undefined {
  const isNamed = (copy: VolumeCopy): boolean => copy.hostname === node || copy.nodeId === node;
  const home = homeOf(chosen);
  if (!home || isNamed(home)) return undefined;
  const isOld = chosen.copies.find(isNamed)?.role === "superseded";
  const warning = isOld ? `The copy on ${node} is superseded, and lacks all later writes. ` : "";
  return `${warning}Use the data of ${chosen.name} on ${node} instead of that on ${home.hostname}?`;
}

function warningsOf({ problem, standby }: VolumeSummary): readonly string[] {
  return [...new Set([problem, standby?.problem ?? ""])].filter((text) => text !== "");
}

function lossesOf({ name, failover, openFailovers, copies }: VolumeSummary): readonly string[] {
  const isKept = copies.some(({ nodeId }) => nodeId === failover?.nodeId);
  // An older leader names only the last failover.
  const open = openFailovers.length === 0 && failover && isKept ? [failover] : openFailovers;
  return open.map((each) => failoverText(name, each));
}

function volumeRow(each: VolumeSummary, nowMs: number): Row {
  const home = homeOf(each);
  const texts = new Map(
    each.copies.map((copy) => {
      const isMarked = copy.role === "missing" || copy.role === "superseded";
      return [copy, isMarked ? `${copy.hostname} (${copy.role})` : copy.hostname];
    }),
  );
  const size = (home ?? each.copies[0])?.size?.bytes;
  return {
    Name: each.name,
    Home: (home && texts.get(home)) ?? "",
    Size: size === undefined ? "N/A" : formatBytes(size),
    Copies: [...texts]
      .flatMap(([copy, text]) => (copy === home ? [] : text))
      .concat(each.survivors.map(({ hostname }) => `${hostname} (surviving)`))
      .sort()
      .join(", "),
    Services: each.services.join(", "),
    Problem: each.problem,
    Path: each.path,
    Standby: each.standby ? standbyText(each.standby, nowMs) : "",
    Backup: each.backup
      ? lastBackupText(each.backup, (ms) => `${humanDuration(nowMs - ms)} ago`)
      : "",
  };
}
