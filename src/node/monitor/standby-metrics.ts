import type { ReadTx } from "../../manager/store/store.ts";
import { standbyStatuses } from "../../manager/volumes/core/standby.ts";
import { volumeView } from "../../manager/volumes/volume-records.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";
import { openFailoversOf } from "../../manager/volumes/core/failovers.ts";
import { allSurvivors } from "../../manager/volumes/core/survivors.ts";
import { isRewinding } from "../../manager/volumes/core/rewinding.ts";
import type { StandbyStatus } from "../../model/generated/types.ts";

export function standbyMetrics(tx: ReadTx, maxSeries: number): readonly MetricFamily[] {
  const view = volumeView(tx);
  const statuses = [...standbyStatuses(view)].slice(0, maxSeries);
  const failovers = view.homes
    .all()
    .flatMap(({ name: volume, failover }) => (failover ? { volume, ...failover } : []))
    .slice(0, maxSeries);
  const unprotected = view.homes
    .all()
    .filter(({ unprotectedMs }) => unprotectedMs > 0)
    .slice(0, maxSeries);
  const open = view.homes.all().flatMap(({ name: volume }): Sample[] => {
    const { length } = openFailoversOf(view, volume);
    return length > 0 ? [[{ volume }, length]] : [];
  });
  return [
    gauge(
      "skein_volume_surviving_copies",
      "Copies on the nodes' disks that this cluster does not use.",
      [[{}, allSurvivors(view).length]],
    ),
    gauge(
      "skein_volume_standby_lag_seconds",
      "Time for which the home may have written since the standby's copy.",
      statuses.flatMap(([volume, { copiedMs, lagMs }]): Sample[] =>
        copiedMs > 0 ? [[{ volume }, lagMs / 1000]] : [],
      ),
    ),
    gauge(
      "skein_volume_standby_problem",
      "1 if the standby is missing, behind, damaged or different, cannot take over alone, or its home is outdated, damaged or out of space.",
      statuses.map(([volume, { problem }]): Sample => [{ volume }, Number(problem !== "")]),
    ),
    ...checkMetrics(statuses),
    gauge(
      "skein_volume_unprotected_timestamp_seconds",
      "Since this time, replies have left before the standby had their writes.",
      unprotected.map(({ name, unprotectedMs }): Sample => [
        { volume: name },
        unprotectedMs / 1000,
      ]),
    ),
    gauge(
      "skein_volume_failover_timestamp_seconds",
      "Time of the failover that made the home.",
      failovers.map(({ volume, atMs }): Sample => [{ volume }, atMs / 1000]),
    ),
    gauge(
      "skein_volume_failover_lost_since_timestamp_seconds",
      "Writes from this time until the failover are only on the former home.",
      failovers.map(({ volume, lostSinceMs }): Sample => [{ volume }, lostSinceMs / 1000]),
    ),
    gauge(
      "skein_volume_failover_copies",
      "Copies on former homes that have the writes which a failover lost.",
      open.slice(0, maxSeries),
    ),
  ];
}

function checkMetrics(
  statuses: readonly (readonly [string, StandbyStatus])[],
): readonly MetricFamily[] {
  return [
    gauge(
      "skein_volume_standby_damaged",
      "1 if the latest check could not read all of this copy.",
      statuses.flatMap(([volume, { damage, homeDamage }]): Sample[] => [
        [{ volume, copy: "home" }, Number(homeDamage !== "")],
        [{ volume, copy: "standby" }, Number(damage !== "")],
      ]),
    ),
    gauge(
      "skein_volume_standby_check_timestamp_seconds",
      "The home and the standby have both been checked since this time, or 0.",
      statuses.map(([volume, { checkedMs }]): Sample => [{ volume }, checkedMs / 1000]),
    ),
    gauge(
      "skein_volume_standby_differs",
      "1 if the latest comparison with the home found this kind of difference.",
      statuses.flatMap(([volume, { difference }]) =>
        ["contents", "metadata"].map((kind): Sample => [
          { volume, kind },
          Number(difference === kind),
        ]),
      ),
    ),
    gauge(
      "skein_volume_standby_comparison_timestamp_seconds",
      "Time of the latest comparison of the standby's files with the home's, or 0.",
      statuses.map(([volume, { comparedMs }]): Sample => [{ volume }, comparedMs / 1000]),
    ),
  ];
}

export function rewindMetrics(tx: ReadTx, maxSeries: number): readonly MetricFamily[] {
  const homes = volumeView(tx)
    .homes.all()
    .filter(({ rewind }) => rewind)
    .slice(0, maxSeries);
  const samples = homes.map((home): Sample => [{ volume: home.name }, Number(isRewinding(home))]);
  return [
    gauge("skein_volume_rewinding", "1 while the volume's tasks wait for a rewind.", samples),
  ];
}
