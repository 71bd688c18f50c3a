import { OperationalError, ignoreNotFound } from "../../base/errors.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { invalid, notFound, precondition } from "../../manager/validation/refuse.ts";
import type {
  BackupOverview,
  BackupRecord,
  BackupSnapshot,
  EnableBackupsRequest,
  RestoreProgress,
  RestoreVolumesRequest,
} from "../../model/generated/types.ts";
import { STATE_RECORD } from "../../model/status/backup-status.ts";
import { volumeNameProblem } from "../../model/task/named-volumes.ts";
import { childController } from "../../system/async/deadline.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import {
  BACKUP_RECORDS,
  BACKUP_SETTINGS,
  backupRecords,
} from "../../volumes/manager/backup-records.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { VOLUME_HOMES } from "../../volumes/manager/volume-records.ts";
import { dueMs } from "../core/records.ts";
import { accessOf, listSnapshots, type BackupCall } from "./backup-call.ts";
import { checkGate, prepareSetup } from "./enable.ts";
import { overviewOf, recallBackups, syncRecords, timetableOf } from "./records.ts";
import { runBackup, verifyBackup } from "./run.ts";
import type { BackupSeams } from "./seams.ts";
import { isReadOnly, putSettings, removeSettings } from "./settings.ts";
import { restoreVolumes } from "./restore/restore-volumes.ts";

type Report = BackupCall["report"];

/** Also gives the nodes time to connect to a new leader. */
const POLL_MS = 15_000;
const MAX_WAITING = 16;
const SETTINGS_CHANGED = new OperationalError(
  "aborted",
  "the backups were disabled, or their settings have changed",
);

/** The leader's backup commands and schedule. One run or verification works at a time. */
export class Backups {
  readonly seams: BackupSeams;
  readonly #queue = new SerialQueue(MAX_WAITING);
  readonly #setups = new SerialQueue(MAX_WAITING);
  readonly #queued = new Set<AbortController>();

  constructor(seams: BackupSeams) {
    this.seams = seams;
  }

  /** Runs until the call's signal aborts. The records are updated during a long backup too. */
  schedule(term: CommandCall): Promise<unknown> {
    const poll = (work: (call: CommandCall) => Promise<void>) => async (signal: AbortSignal) => {
      for (;;) {
        await term.clock.sleep(POLL_MS, signal);
        if (signal.aborted) return;
        await work({ ...term, signal });
      }
    };
    return runConcurrently(term.signal, [poll(syncRecords), poll((call) => this.#runDue(call))]);
  }

  enable(call: CommandCall, request: EnableBackupsRequest): Promise<BackupOverview> {
    return this.#setups.run(async () => {
      const { settings, destination, hasBackups } = await prepareSetup(this.#extend(call), request);
      await this.#reconfigure(call, () =>
        call.update((tx) => {
          checkGate(tx);
          putSettings(tx, settings, destination);
        }),
      );
      if (hasBackups) await recallBackups(this.#extend(call));
      return this.list(call);
    }, call.signal);
  }

  disable(call: CommandCall): Promise<BackupOverview> {
    return this.#reconfigure(call, () => call.update(removeSettings));
  }

  list({ store, clock }: CommandCall): BackupOverview {
    return store.view((tx) => overviewOf(tx, Math.floor(clock.wallMs())));
  }

  /** Also reads the repository of a volume that is no longer listed. */
  async snapshots(command: CommandCall, name: string): Promise<readonly BackupSnapshot[]> {
    const call = this.#extend(command);
    const record = call.store.view((tx) => BACKUP_RECORDS.get(tx, name));
    const problem = name === STATE_RECORD || record?.last ? undefined : volumeNameProblem(name);
    if (problem !== undefined) invalid(problem);
    const owner = record && record.parent !== "" ? record.parent : name;
    return listSnapshots(call, accessOf(call, owner)).catch((error: unknown) => {
      ignoreNotFound(error);
      if (record?.last) throw error;
      return record ? [] : notFound("volume", name);
    });
  }

  run(command: CommandCall, names: readonly string[], report: Report): Promise<void> {
    return this.#enqueue(this.#extend(command, report), async (call) => {
      if (call.store.view(isReadOnly))
        precondition(
          'this cluster is a copy, and only reads the backups: run "skein backups enable" with another location',
        );
      await syncRecords(call);
      await runBackup(
        call,
        call.store.view((tx) => select(tx, names, ({ omission }) => omission)),
      );
    });
  }

  verify(command: CommandCall, names: readonly string[], report: Report): Promise<void> {
    return this.#enqueue(this.#extend(command, report), async (call) => {
      const selected = call.store.view((tx) =>
        select(tx, names, ({ last }) => (last ? "" : 'run "skein backups run" first')),
      );
      if (selected.length === 0) precondition('there is no backup yet: run "skein backups run"');
      for (const name of selected) await verifyBackup(call, name, 100);
    });
  }

  restore(
    call: CommandCall,
    request: RestoreVolumesRequest,
    report: (progress: RestoreProgress) => void,
  ): Promise<void> {
    return restoreVolumes(call, this.seams, request, report);
  }

  async #runDue(term: CommandCall): Promise<void> {
    if (this.#queued.size > 0) return;
    await this.#enqueue(this.#extend(term), async (call) => {
      const names = call.store.view((tx) => dueNames(tx, call));
      if (names.length > 0) await runBackup(call, names);
    }).catch((error: unknown) => {
      if (error !== SETTINGS_CHANGED) throw error;
    });
  }

  /** Ends the work that uses the former settings. The schedule repeats it. */
  async #reconfigure(call: CommandCall, change: () => Promise<void>): Promise<BackupOverview> {
    for (const controller of this.#queued) controller.abort(SETTINGS_CHANGED);
    await this.#queue.run(async () => {
      await change();
      await syncRecords(call);
    }, call.signal);
    return this.list(call);
  }

  async #enqueue(call: BackupCall, work: (call: BackupCall) => Promise<void>): Promise<void> {
    const { controller, release } = childController(call.signal);
    const { signal } = controller;
    if (this.#queued.size > 0) call.report({ step: "waiting" });
    this.#queued.add(controller);
    try {
      await this.#queue.run(async () => {
        signal.throwIfAborted();
        await work({ ...call, signal });
      });
    } finally {
      this.#queued.delete(controller);
      release();
    }
  }

  #extend(call: CommandCall, report: Report = () => undefined): BackupCall {
    return { ...call, seams: this.seams, report };
  }
}

/** A volume that is being moved or restored waits for its turn. */
function dueNames(tx: ReadTx, { clock, locks }: CommandCall): readonly string[] {
  if (!BACKUP_SETTINGS.get(tx, "")) return [];
  const timetable = timetableOf(tx);
  return backupRecords(tx)
    .filter((record) => dueMs(record, timetable) <= clock.wallMs())
    .map(({ name }) => name)
    .filter((name) => !locks.has(name) && !VOLUME_HOMES.get(tx, name)?.hold);
}

/** Without `names`, returns all for which `obstacleOf` is empty. A nested directory selects its parent. */
function select(
  tx: ReadTx,
  names: readonly string[],
  obstacleOf: (record: BackupRecord) => string,
): readonly string[] {
  if (names.length === 0)
    return backupRecords(tx).flatMap((each) => (each.parent || obstacleOf(each) ? [] : each.name));
  return names.map((name) => {
    const named = BACKUP_RECORDS.get(tx, name) ?? notFound("volume", name);
    const record = BACKUP_RECORDS.get(tx, named.parent) ?? named;
    return obstacleOf(record)
      ? precondition(`${name} is not backed up: ${obstacleOf(record)}`)
      : record.name;
  });
}
