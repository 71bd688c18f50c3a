// Decides whether this cluster is the writer: the one that saves the backups and runs the entry jobs.

import {
  WriterState_Pause,
  makeWriterState,
  type StoreSnapshot,
  type WriterState,
} from "../../model/generated/types.ts";
import type { WriterPause } from "../../model/status/writer-pause.ts";
import { isEntryJob } from "../../model/task/service-mode.ts";
import { WriterStateCodec } from "../../wire/generated/codecs.ts";
import { afterPause } from "../orchestrator/entry/runs.ts";
import { JOB_HISTORIES } from "../replicated-store/records/job-histories.ts";
import { ResourceKind } from "../replicated-store/resources.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { BACKUP_SETTINGS } from "./backup-records.ts";

/** One record, under "". Separate from the settings, whose unknown fields an older leader drops. */
export const WRITER = new ResourceKind("skein.v1.WriterState", WriterStateCodec);

export type Adoption = Pick<WriterState, "id" | "adoptedMs">;

export function writerOf(tx: ReadTx): WriterState {
  return WRITER.get(tx, "") ?? makeWriterState();
}

export function changeWriter(tx: WriteTx, change: Partial<WriterState>): void {
  WRITER.put(tx, "", { ...writerOf(tx), ...change });
}

/** Returns undefined while backups are off, and in a copy that only reads them. */
export function ownLocation(tx: ReadTx): string | undefined {
  const settings = BACKUP_SETTINGS.get(tx, "");
  return settings && tx.clusters.get(settings.clusterId) ? settings.location : undefined;
}

export function writerPause(tx: ReadTx): WriterPause | undefined {
  const { pause: cause, pausedLocation: location } = writerOf(tx);
  if (cause === WriterState_Pause.NONE) return undefined;
  return { cause, location, includesBackups: location === ownLocation(tx) };
}

/** True if backups are on, and this cluster may save them as far as it knows. */
export function writesBackups(tx: ReadTx): boolean {
  return ownLocation(tx) !== undefined && writerPause(tx)?.includesBackups !== true;
}

export function pauseWriter(tx: WriteTx, pause: WriterPause["cause"]): void {
  if (writerPause(tx)?.includesBackups !== true)
    changeWriter(tx, { pause, pausedLocation: ownLocation(tx) ?? "", adoptedMs: 0 });
}

/** Ends the pause. The entry jobs run again, because the other cluster may have changed DNS. */
export function resumeWriter(tx: WriteTx, nowMs: number): void {
  changeWriter(tx, { pause: WriterState_Pause.NONE, pausedLocation: "" });
  for (const service of tx.services.all().filter(({ spec }) => isEntryJob(spec))) {
    const history = JOB_HISTORIES.get(tx, service.id);
    if (history) JOB_HISTORIES.put(tx, service.id, afterPause(service, history, nowMs));
  }
}

/**
 * Makes a restored store adopt its backups. A cluster that saved them during a pause was a copy with
 * a location of its own, so its entry jobs stay paused.
 */
export function withAdoption(store: StoreSnapshot, adoption: Adoption): StoreSnapshot {
  const [settings] = BACKUP_SETTINGS.valuesIn(store.resources);
  if (!settings) return store;
  const [stored] = WRITER.valuesIn(store.resources);
  const kept = stored?.pausedLocation === settings.location ? undefined : stored;
  return WRITER.putIn(store, "", makeWriterState({ ...kept, ...adoption }));
}
