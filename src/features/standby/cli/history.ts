import { defineCommand } from "../../../cli/command.ts";
import { switchFlag } from "../../../cli/flags/flag.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { LISTING_FLAGS } from "../../../cli/format/listing-flags.ts";
import { printListing, type ListingStyle, type Row } from "../../../cli/format/listing.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import type { Point, VolumeSummary } from "../../../model/generated/types.ts";
import { historyProblem, historyText } from "../../../model/status/history-status.ts";
import { pointTimeText } from "../../../model/time.ts";
import { getPoints, volumePath } from "../../volumes/cli/volume-client.ts";
import { volumeSummary } from "../../volumes/json/volume-json.ts";

const STYLE: ListingStyle = {
  table: "{{.Time}}\t{{.Age}}\t{{.Release}}\t{{.Nodes}}",
  headings: { Time: "TIME", Age: "AGE", Release: "BEFORE RELEASE", Nodes: "NODES" },
};

export const historyCommand = defineCommand({
  name: "history",
  usage: "[OPTIONS] VOLUME",
  summary: "List the points to which a volume can return",
  details:
    "A volume with a standby, or with x-skein: { history: 7d }, keeps a point for each minute of the " +
    "last hour, each hour of the last day, each earlier day, and before releases. Unchanged data gets no new points.",
  examples: [["skein volume history db", "The points of a database, and how far back they reach"]],
  seeAlso: ["skein volume restore   return to a point, with its time in --at"],
  arity: { least: 1, most: 1 },
  shortNames: { of: "volume", in: "first" },
  flags: { ...LISTING_FLAGS, quiet: switchFlag("quiet", "Print only times", { short: "q" }) },
  run: async ({ client, stdout, stderr, clock }, { quiet = false, format }, [name = ""]) => {
    const volume = volumeSummary.read(await client.get(volumePath(name)), "");
    const points = await getPoints(client, name);
    const rows = points.map((each) => rowOf(each, volume, clock.wallMs()));
    printListing(stdout, rows, STYLE, quiet ? "{{.Time}}" : format);
    if (quiet || format !== undefined) return;
    for (const line of notesOf(volume, points, clock.wallMs()).filter(Boolean))
      stderr.write(`${escapeForTerminal(stderr, line)}\n`);
  },
});

function rowOf({ takenMs, release, nodeIds }: Point, volume: VolumeSummary, nowMs: number): Row {
  const holders = [...volume.copies, volume.standby];
  return {
    Time: pointTimeText(takenMs),
    Age: humanDuration(nowMs - takenMs),
    Release: release === 0 ? "" : String(release),
    Nodes:
      nodeIds.map((id) => holders.find((each) => each?.nodeId === id)?.hostname ?? id).join(", ") ||
      "(to copy)",
  };
}

function notesOf(
  volume: VolumeSummary,
  points: readonly Point[],
  nowMs: number,
): readonly string[] {
  const { name, history, problem } = volume;
  const warnings = [problem, historyProblem(name, history)].map(
    (each) => each && `WARNING: ${each}`,
  );
  const advice = `${name} has no points. With x-skein: { history: 7d } on its service, the first is taken within a minute`;
  if (!history) return [points.length === 0 ? advice : "", ...warnings];
  const listed = { ...history, count: points.length, oldestMs: points[0]?.takenMs ?? 0 };
  const isTight = history.bytes > history.budgetBytes / 2;
  const more =
    "For more points than the budget allows, raise history_size, or free space on the host";
  return [`History: ${historyText(listed, nowMs)}`, isTight ? more : "", ...warnings];
}
