import { listNames } from "../../../../base/text.ts";
import { MAX_LAG_MS } from "../../../../manager/volumes/core/standby.ts";
import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { longestWritesMs } from "../../../../model/node/leases.ts";
import { wholeSeconds } from "../../../../model/status/standby-status.ts";
import { isStandbyMode } from "../../../../model/task/pool-mode.ts";

/** Two rounds. */
const USUAL_LOSS_MS = 10_000;

/** Says what the loss of each host with one of a project's volumes would cost now. */
export function lossSummary(volumes: readonly VolumeSummary[], { confirms = false } = {}): string {
  return [...Map.groupBy(volumes, hostOf)]
    .map(([host, here]) => {
      const fates = [...Map.groupBy(here, (each) => fateOf(each, confirms))].map(
        ([fate, same]) => `${namesOf(same)} ${fate}`,
      );
      return `If ${host} is lost, ${fates.join("; ")}.`;
    })
    .join(" ");
}

/** Returns a note if the volumes are in several pools. */
export function splitNote(volumes: readonly VolumeSummary[]): string | undefined {
  const covered = volumes.filter(({ standby }) => isStandbyMode(standby?.mode));
  const copied = covered.filter(({ standby }) => standby?.copiedMs);
  // A volume that awaits its first copy can only join a pool of its own host.
  const known = covered.filter(
    (each) => copied.includes(each) || !copied.some((other) => hostOf(other) === hostOf(each)),
  );
  const poolOf = (each: VolumeSummary): string => `${hostOf(each)} ${each.standby?.volumes[0]}`;
  const pools = [...Map.groupBy(known, poolOf).values()];
  const [main, other] = pools.sort((left, right) => right.length - left.length);
  if (!main?.[0] || !other?.[0]) return undefined;
  return (
    `${namesOf(other)} would not return to the same instant as ${namesOf(main)}. ` +
    `If their services can share a host, run "skein volume move --join ${other[0].name} ${hostOf(main[0])}".`
  );
}

function fateOf({ standby, backup, omissions }: VolumeSummary, confirms: boolean): string {
  if (!standby?.copiedMs)
    return backup?.last ? "would need a restore from the last backup" : "would be lost with it";
  const { mode, problem, hostname, failoverMs, lagMs } = standby;
  if (omissions.length > 0)
    return `would have only an incomplete copy on ${hostname} (see "skein risks")`;
  const usual = `about the last ${wholeSeconds(Math.max(USUAL_LOSS_MS, lagMs))}`;
  const loss =
    confirms && mode === "auto" && standby.unprotectedMs === 0
      ? `with the writes of every confirmed reply, but without ${usual} of other writes`
      : `without ${usual} of writes`;
  if (problem !== "") return `would have a copy on ${hostname}, ${loss}, but see the warning`;
  if (mode !== "auto") return `would wait for "skein volume failover" to ${hostname}, ${loss}`;
  if (failoverMs === 0) return `would fail over to ${hostname}, ${loss}`;
  const limitSeconds = Math.ceil((MAX_LAG_MS + longestWritesMs(failoverMs)) / 1000);
  return `would fail over to ${hostname} after ${wholeSeconds(failoverMs)}, ${loss} (at most ${limitSeconds} s)`;
}

function hostOf({ copies }: VolumeSummary): string {
  return copies.find(({ role }) => role === "home")?.hostname ?? "";
}

function namesOf(volumes: readonly VolumeSummary[]): string {
  return listNames(volumes.map(({ name, path }) => path || name));
}
