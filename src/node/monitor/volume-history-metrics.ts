import type { ReadTx } from "../../manager/store/store.ts";
import { historyRecordOf } from "../../manager/volumes/core/history.ts";
import { volumeView } from "../../manager/volumes/volume-records.ts";
import type { HistoryStatus } from "../../model/generated/types.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";

/** The volumes of one pool have the same values. */
export function volumeHistoryMetrics(tx: ReadTx, maxSeries: number): readonly MetricFamily[] {
  const view = volumeView(tx);
  const all = view.homes.all().flatMap(({ name: volume }) => {
    const status = historyRecordOf(view, volume);
    return status ? { volume, status } : [];
  });
  const samples = (read: (status: HistoryStatus) => number): readonly Sample[] =>
    all.slice(0, maxSeries).map(({ volume, status }) => [{ volume }, read(status)]);
  return [
    gauge(
      "skein_volume_history_points",
      "Points on the volume's home.",
      samples(({ count }) => count),
    ),
    gauge(
      "skein_volume_history_oldest_timestamp_seconds",
      "Time of the oldest point, or 0.",
      samples(({ oldestMs }) => oldestMs / 1000),
    ),
    gauge(
      "skein_volume_history_bytes",
      "Space that the volume's pool uses beyond its data.",
      samples(({ bytes }) => bytes),
    ),
    gauge(
      "skein_volume_history_budget_bytes",
      "Limit of that space.",
      samples(({ budgetBytes }) => budgetBytes),
    ),
    gauge(
      "skein_volume_history_points_to_copy",
      "Earlier points that the home or the standby has yet to receive.",
      samples(({ awaited }) => awaited),
    ),
    gauge(
      "skein_volume_history_problem",
      "1 if the latest point could not be taken.",
      samples(({ error }) => Number(error !== "")),
    ),
  ];
}
