import { OperationalError } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { listNames } from "../../../base/text.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import type { Point, VolumeSummary } from "../../../model/generated/types.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { pointTimeText } from "../../../model/time.ts";
import { getPoints, getVolumes, homeOf } from "../../volumes/cli/volume-client.ts";
import type { RestoreOutcome } from "./follow-restore.ts";

/**
 * Prints what a planned restore leaves out: newer points, and the other volumes of the same pools.
 * Returns the volumes that have newer points.
 */
export async function printRestoreNotes(
  { client, stderr }: CommandContext,
  { snapshots }: RestoreOutcome,
): Promise<readonly string[]> {
  const print = (line: string): void => stderr.write(`${escapeForTerminal(stderr, line)}\n`);
  const others = new Set<string>();
  const withNewer: string[] = [];
  const volumes = await getVolumes(client).catch(asEmpty);
  for (const volume of volumes) {
    const { name } = volume;
    const chosen = snapshots.get(name);
    if (!chosen || !volume.standby) continue;
    for (const each of volumes)
      if (!snapshots.has(each.name) && !isAnchor(each.name) && sharePool(volume, each))
        others.add(each.name);
    const points = await getPoints(client, name).catch(asEmpty);
    const note = newerText(
      name,
      points.filter(({ takenMs }) => takenMs > chosen.timeMs),
    );
    if (note === undefined) continue;
    print(note);
    withNewer.push(name);
  }
  if (others.size > 0)
    print(
      `In the same pool, but not restored: ${listNames([...others], Infinity)}. Name all volumes that belong together.`,
    );
  return withNewer;
}

/** The API lists a pool's volumes only if it has a standby, but all of them report the pool's history. */
function sharePool(volume: VolumeSummary, other: VolumeSummary): boolean {
  if (volume.standby?.volumes.includes(other.name)) return true;
  const isSameHome = homeOf(volume)?.nodeId === homeOf(other)?.nodeId;
  return isSameHome && !!volume.history?.count && deepEqual(volume.history, other.history);
}

/** `points` are oldest first. */
function newerText(name: string, points: readonly Point[]): string | undefined {
  const [first, ...rest] = points.map(({ takenMs }) => pointTimeText(takenMs));
  if (first === undefined) return undefined;
  const last = rest.at(-1);
  return last === undefined
    ? `${name} has a newer point. To use it, give --at ${first}`
    : `${name} has ${points.length} newer points, from ${first} to ${last}. To use one, give its time in --at: see "skein volume history ${name}"`;
}

/** A restore must also work while the pool's nodes are down, and with a leader that has no points. */
function asEmpty(error: unknown): readonly never[] {
  if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
  return [];
}
