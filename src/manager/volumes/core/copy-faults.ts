// Texts for a home that lacks writes of its standby, and for damaged or differing copies.

import type { Node, Standby } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { nodeArgument } from "../../../model/node/node-name.ts";
import { replacementOf } from "../../../model/status/standby-status.ts";
import { instantText } from "../../../model/time.ts";
import { restoreCommandOf } from "./backup-advice.ts";
import { failureOf } from "./standby-state.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

/** Returns the volume's standby if that has writes which the home lacks. */
export function standbyAheadOf(view: VolumeView, name: string): Standby | undefined {
  const id = currentHome(view, name)?.standbyId;
  const record = id ? view.standbyOf?.(id) : undefined;
  const isAhead = record?.conflict && record.names.includes(name) && view.nodes.get(record.nodeId);
  return isAhead ? record : undefined;
}

export function conflictProblem(view: VolumeView, name: string): string | undefined {
  const record = standbyAheadOf(view, name);
  if (!record) return undefined;
  const [home, standby] = hostsOf(view, name, record);
  const state =
    record.conflict === "older"
      ? "is older than its standby"
      : "may lack writes that its standby has, and may have others";
  return (
    `volume ${name} on ${home} ${state}, as after a restore of its disk: ` +
    `run "skein volume failover ${name}" to use the copy on ${standby} from ${instantText(record.copiedMs)}, ` +
    `or "skein volume choose ${name} ${home}" to delete that copy of ${record.names.join(", ")}`
  );
}

export function damageProblem(view: VolumeView, name: string, record: Standby): string | undefined {
  const atHome = record.homeCheck?.damage;
  const inCopy = record.copyCheck?.damage;
  if (!atHome && !inCopy) return undefined;
  const [home, standby] = hostsOf(view, name, record);
  if (!atHome)
    return `the copy of volume ${name} on ${standby} is damaged (cannot read ${inCopy}): ${replacementOf(record) || failureOf(record, "choose") || `check that disk. It is copied again while ${home} is up`}`;
  const way =
    !inCopy && !hasOtherContents(record) && record.names.includes(name)
      ? `run "skein volume move ${name}" to use the copy on ${standby}`
      : `replace what is damaged, or run ${restoreCommandOf(view, name) ?? `"skein volume import --replace ${name}" with an archive`}`;
  const both = inCopy ? `, and so is its copy on ${standby} (cannot read ${inCopy})` : "";
  return `volume ${name} on ${home} is damaged (cannot read ${atHome})${both}: check the disk, and ${way}`;
}

/** Unlike other metadata, other contents block a move and an automatic failover. */
export function hasOtherContents(record: Standby | undefined): boolean {
  return record?.contentCheck?.difference === "contents";
}

export function differenceProblem(
  view: VolumeView,
  name: string,
  record: Standby,
): string | undefined {
  if (!record.contentCheck?.difference) return undefined;
  const [home, standby] = hostsOf(view, name, record);
  const what = hasOtherContents(record)
    ? "the contents of files, and cannot fail over without a command"
    : "metadata, such as owners or modes";
  const way = record.contentCheck.followsRenewal
    ? `a fresh copy has not helped. Check the memory and disks of both hosts, or drain ${standby} to get another standby`
    : replacementOf(record) ||
      failureOf(record, "renew", "switch") ||
      `it is copied again while ${home} is up`;
  return `the copy of volume ${name} on ${standby} differs from ${home} in ${what}: ${way}`;
}

/**
 * True if the copy includes differences of release 0.4, and its home has been upgraded since.
 * Those could lack a page (standby/node/btrfs/checked-clones.ts), which no check of a pool shows.
 */
export function mayLackPages(record: Standby | undefined, home: Node | undefined): boolean {
  return !!record?.snapshot && !record.isExact && hasFeature(home, FEATURES.exactCopies);
}

function hostsOf(view: VolumeView, name: string, { nodeId }: Standby): readonly [string, string] {
  return [nodeArgument(view, view.homes.get(name)?.nodeId ?? ""), nodeArgument(view, nodeId)];
}
