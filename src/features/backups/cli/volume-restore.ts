import { listNames } from "../../../base/text.ts";
import { defineCommand, refuse } from "../../../cli/command.ts";
import { askOnTerminal, requireConsent } from "../../../cli/prompts/confirm.ts";
import { switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import { checkComplete, followRestore } from "./follow-restore.ts";
import { printRestoreNotes } from "./restore-notes.ts";
import { readAtFlag } from "./point-in-time.ts";
import { restoreOrUseCopies } from "./offer-copies.ts";
import { awaitProtection } from "../../volumes/cli/await-protection.ts";

export const restoreCommand = defineCommand({
  name: "restore",
  usage: "[OPTIONS] [VOLUME...]",
  summary: "Restore volumes from their history or their backups",
  details:
    "With a time in --at, uses the nearest earlier point or backup, and prints which. Otherwise it uses a backup. " +
    "Services keep running during the download, and then restart on the restored data. Their former " +
    "data is kept as VOLUME.replaced-ID. Volumes that are named together change together, unless only some take a point.",
  examples: [
    [
      "skein volume restore db --at 14:02",
      "Return a database to just before a mistake, in local time",
    ],
    ['skein volume restore db --at "14:02 UTC"', "The same with a time from a log"],
    ["skein volume restore db --at yesterday", "Return a database to the end of yesterday"],
    ["skein volume restore db --as db-copy", "Look at a backup beside the running database"],
    ["skein volume restore --lost", "Restore the volumes of a lost node on the other nodes"],
  ],
  seeAlso: [
    "skein volume history   list a volume's points",
    "skein backup ls        list its backups",
  ],
  arity: { least: 0, most: Infinity },
  shortNames: { of: "volume", in: "all" },
  flags: {
    at: textFlag(
      "at",
      "Use the last point or backup up to this time, day or age, or the backup with this ID",
    ),
    newName: textFlag("as", "Create a volume of this name, and leave the original as it is"),
    nodeId: textFlag("node", "Restore on this node"),
    lost: switchFlag(
      "lost",
      "Restore all volumes whose node is down, was removed or has lost them",
    ),
    dryRun: switchFlag("plan", "Print the backups and their nodes without changing anything"),
    yes: switchFlag("yes", "Do not ask", { short: "y" }),
  },
  run: async (context, flags, names) => {
    // An unset variable in `--as "$NAME"` must not restore in place.
    if (Object.values(flags).includes("")) refuse("an option is empty: give a value, or omit it");
    const { at, newName = "", nodeId = "", lost = false, dryRun = false, yes = false } = flags;
    const time = readAtFlag(context, at);
    const request = {
      ...time,
      usePoints: time.atMs > 0 && at !== "now" && !lost,
      names,
      newName,
      nodeId,
      lost,
    };
    const mustAsk = !yes && !dryRun && newName === "";
    let outcome = await restoreOrUseCopies(
      context,
      { ...request, dryRun: dryRun || mustAsk },
      { mayAsk: mustAsk },
    );
    if (!lost) checkComplete(outcome);
    const hasNotes = (mustAsk || dryRun) && !lost && newName === "";
    const withNewer = hasNotes ? await printRestoreNotes(context, outcome) : [];
    if (mustAsk && outcome.planned.length > 0) {
      // A time or an ID in --at is a deliberate choice.
      if (withNewer.length > 0 && (at ?? "now") === "now")
        await askOnTerminal(
          context,
          [],
          `Use the backup of ${listNames(withNewer)}, although newer points exist?`,
        );
      await requireConsent(
        context,
        `Restore ${listNames(outcome.planned)}? Later writes will be missing.`,
      );
      const shown = [...outcome.snapshots];
      const restored = await followRestore(context, {
        ...request,
        // A node may have gone down while the question was open.
        ...(lost && { names: outcome.planned }),
        snapshotIds: Object.fromEntries(shown.map(([name, { id }]) => [name, id])),
        // For a leader that does not know the field above.
        atMs: Math.max(...shown.map(([, { timeMs }]) => timeMs)),
      });
      outcome = { ...restored, failed: [...outcome.failed, ...restored.failed] };
    }
    checkComplete(outcome);
    if (outcome.planned.length === 0) context.stdout.write("No volume needs a restore.\n");
    else if (!dryRun && newName === "") await awaitProtection(context, outcome.planned);
  },
});
