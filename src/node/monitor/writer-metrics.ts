import { storedEntryList } from "../../manager/replicated-store/records/entry-records.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { ownLocation, writerPause, writesBackups } from "../../manager/volumes/writer-records.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";

/** Has a series for each kind of work that the cluster uses. */
export function writerMetric(tx: ReadTx): MetricFamily {
  const samples: Sample[] = [];
  if (ownLocation(tx) !== undefined)
    samples.push([{ work: "backups" }, Number(!writesBackups(tx))]);
  if (storedEntryList(tx)) samples.push([{ work: "entry" }, Number(writerPause(tx) !== undefined)]);
  return gauge(
    "skein_writer_paused",
    "1 if the work is paused, because another cluster may do it.",
    samples,
  );
}
