import { OperationalError } from "../../../base/errors.ts";
import type { LogPurge } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { LogPurgesCodec } from "../../../wire/generated/codecs.ts";
import { ResourceKind } from "../../replicated-store/resources.ts";
import type { Change, ReadTx, WriteTx } from "../../store/store.ts";
import { ownerOf } from "./log-format.ts";

const PURGES = new ResourceKind("skein.v1.LogPurges", LogPurgesCodec);
const MAX_PURGES = 1000;

/** 0 if no logs are kept. */
export function keepLogsMs(tx: ReadTx): number {
  return LABELS.keepLogs.read(tx.clusters.all()[0]?.spec.annotations.labels);
}

export function purgedMs(tx: ReadTx, folder: string): number {
  const { name } = ownerOf(folder);
  return (PURGES.get(tx, "")?.purges ?? [])
    .filter(({ serviceName }) => serviceName === "" || serviceName === name)
    .reduce((ms, { atMs }) => Math.max(ms, atMs), 0);
}

/** The record also reaches the managers that are down, whose files would otherwise be copied back. */
export function recordPurge(tx: WriteTx, purge: LogPurge): void {
  const others = (PURGES.get(tx, "")?.purges ?? []).filter(
    ({ serviceName }) => purge.serviceName !== "" && serviceName !== purge.serviceName,
  );
  if (others.length >= MAX_PURGES) {
    const message = `The logs of ${MAX_PURGES} services were purged: delete all with "skein swarm update --keep-logs off"`;
    throw new OperationalError("resourceExhausted", message);
  }
  PURGES.put(tx, "", { purges: [...others, purge] });
}

export function changesLogSettings(change: Change): boolean {
  if (change.kind !== "cluster") return PURGES.isChangedBy(change);
  const before = change.action === "update" ? change.previous : undefined;
  const { key } = LABELS.keepLogs;
  return before?.spec.annotations.labels[key] !== change.object.spec.annotations.labels[key];
}
