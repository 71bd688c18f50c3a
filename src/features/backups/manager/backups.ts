import { OperationalError, ignoreNotFound } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { invalid, notFound, precondition } from "../../../manager/validation/refuse.ts";
import type {
  BackupOverview,
  BackupRecord,
  BackupSnapshot,
  EnableBackupsRequest,
  RestoreProgress,
  RestoreVolumesRequest,
} from "../../../model/generated/types.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { volumeNameProblem } from "../../../model/task/named-volumes.ts";
import { childController } from "../../../system/async/deadline.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import { WaitGroup } from "../../../system/async/wait-group.ts";
import { BACKUP_RECORDS, backupRecords } from "../../../manager/volumes/backup-records.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { VOLUME_HOMES } from "../../../manager/volumes/volume-records.ts";
import { dueMs } from "../core/records.ts";
import { accessOf, attempt, listBackups, type BackupCall } from "./backup-call.ts";
import { prepareSetup, storeSetup } from "./enable.ts";
import { overviewOf, recallBackups, syncRecords, timetableOf } from "./records.ts";
import { runBackup } from "./run.ts";
import type { BackupSeams } from "./seams.ts";
import { checkNotPaused, isReadOnly, removeSettings, rootDigestOf } from "./settings.ts";
import { restoreVolumes, type RestoreCommand } from "./restore/restore-volumes.ts";
import { Turns } from "./turns.ts";
import { verifyBackup } from "./upkeep.ts";
import { isDueAfterRotation } from "../core/root-rotation.ts";
import { writerOf, writesBackups } from "../../../manager/volumes/writer-records.ts";
import { checkClaims } from "./claims.ts";

type Report = BackupCall["report"];

/** Also gives the nodes time to connect to a new leader. */
const POLL_MS = 15_000;
/** Short, because a request that hangs delays the check before the next entry run. */
const WRITER_CHECK_MS = 20_000;
const MAX_WAITING = 16;
/** Limits commands only. The schedule has at most one run for each volume. */
const MAX_ACTIVE = 64;
const SETTINGS_CHANGED = new OperationalError(
  "aborted",
  "the backups were disabled, or their settings have changed",
);
const PAUSED = new OperationalError("aborted", 'the backups were paused: see "skein backup ls"');

/** The key of `Turns` that keeps runs from starting while the settings change. */
const SETTINGS_TURN = "(settings)";

/** The leader's backup commands and schedule. Runs work side by side, but never on the same volume. */
export class Backups {
  readonly seams: BackupSeams;
  readonly #turns = new Turns();
  readonly #setups = new SerialQueue(MAX_WAITING);
  /** Runs and verifications in progress. */
  readonly #active = new Map<AbortController, Promise<void>>();
  /** For each run, the names that it has not tried yet. The schedule leaves them to it. */
  readonly #untried = new Set<Set<string>>();

  constructor(seams: BackupSeams) {
    this.seams = seams;
  }

  /** Runs until the call's signal aborts. */
  async schedule(term: CommandCall): Promise<void> {
    const runs = new WaitGroup((error) => {
      if (error !== SETTINGS_CHANGED && !term.signal.aborted)
        term.log.warn("a scheduled backup has stopped", { error });
    });
    const runDue = (call: BackupCall): Promise<void> => this.#runNames(call, this.#dueNames(call));
    try {
      for (;;) {
        await term.clock.sleep(POLL_MS, term.signal);
        if (term.signal.aborted) return;
        await syncRecords(term);
        if (this.#dueNames(term).length > 0) runs.start(this.#start(this.#extend(term), runDue));
      }
    } finally {
      if (term.signal.aborted) await runs.settled();
    }
  }

  /** Pauses this cluster if another has adopted the location. Rejects if that cannot be read. */
  async checkWriter(term: CommandCall, isAfterOutage: boolean): Promise<void> {
    const call = this.#extend(term);
    // A share that is not mounted yet has no claims either.
    if (!(await checkClaims(call, WRITER_CHECK_MS)) && isAfterOutage)
      await listBackups(call, accessOf(call, STATE_RECORD), WRITER_CHECK_MS);
    if (call.store.view(writesBackups)) return;
    for (const controller of this.#active.keys()) controller.abort(PAUSED);
  }

  enable(call: CommandCall, request: EnableBackupsRequest): Promise<BackupOverview> {
    return this.#setups.run(async () => {
      const setup = await prepareSetup(this.#extend(call), request);
      await this.#reconfigure(call, () => call.update((tx) => storeSetup(tx, setup)));
      // After a failure, the overview has a warning, and the leader tries again.
      if (call.store.view(writerOf).adoptedMs > 0)
        await attempt(this.#extend(call), [STATE_RECORD], checkClaims);
      if (setup.hasBackups) await recallBackups(this.#extend(call));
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
    return listBackups(call, accessOf(call, owner)).catch((error: unknown) => {
      ignoreNotFound(error);
      if (record?.last) throw error;
      return record ? [] : notFound("volume", name);
    });
  }

  run(command: CommandCall, names: readonly string[], report: Report): Promise<void> {
    return this.#startCommand(this.#extend(command, report), async (call) => {
      if (call.store.view(isReadOnly))
        precondition(
          'this cluster is a restored copy, and only reads the backups: run "skein backup enable" with another location',
        );
      call.store.view(checkNotPaused);
      const covered = async (): Promise<readonly string[]> => {
        await syncRecords(call);
        return call.store.view((tx) => select(tx, names, ({ omission }) => omission));
      };
      const first = await covered();
      await this.#runNames(call, first);
      if (names.length > 0) return;
      // A volume that has appeared meanwhile would be neither saved nor named as not covered.
      await this.#runNames(
        call,
        (await covered()).filter((name) => !first.includes(name)),
      );
    });
  }

  verify(command: CommandCall, names: readonly string[], report: Report): Promise<void> {
    return this.#startCommand(this.#extend(command, report), async (call) => {
      const selected = call.store.view((tx) =>
        select(tx, names, ({ last }) => (last ? "" : 'run "skein backup run" first')),
      );
      if (selected.length === 0) precondition('there is no backup yet: run "skein backup run"');
      for (const name of selected) {
        if (call.turns.isTaken([name])) call.report({ step: "waiting" });
        await call.turns.during([name], call.signal, () => verifyBackup(call, name, 100));
      }
    });
  }

  restore(
    call: RestoreCommand,
    request: RestoreVolumesRequest,
    report: (progress: RestoreProgress) => void,
  ): Promise<void> {
    return restoreVolumes(call, this.seams, request, report);
  }

  #dueNames(call: CommandCall): readonly string[] {
    const untried = [...this.#untried];
    return call.store
      .view((tx) => dueNames(tx, call))
      .filter((name) => !untried.some((names) => names.has(name)));
  }

  async #runNames(call: BackupCall, names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    const untried = new Set(names);
    this.#untried.add(untried);
    try {
      await runBackup(call, names, (tried) => tried.forEach((name) => untried.delete(name)));
    } finally {
      this.#untried.delete(untried);
    }
  }

  /** Ends the work that uses the former settings. The schedule repeats it. */
  async #reconfigure(call: CommandCall, change: () => Promise<void>): Promise<BackupOverview> {
    await this.#turns.during([SETTINGS_TURN], call.signal, async () => {
      for (const controller of this.#active.keys()) controller.abort(SETTINGS_CHANGED);
      await Promise.allSettled(this.#active.values());
      await change();
      await syncRecords(call);
    });
    return this.list(call);
  }

  #startCommand(call: BackupCall, work: (call: BackupCall) => Promise<void>): Promise<void> {
    if (this.#active.size >= MAX_ACTIVE) {
      const message = `${this.#active.size} backups and verifications are in progress: try again later`;
      return Promise.reject(new OperationalError("resourceExhausted", message));
    }
    return this.#start(call, work);
  }

  async #start(call: BackupCall, work: (call: BackupCall) => Promise<void>): Promise<void> {
    const endTurn = await this.#turns.take([SETTINGS_TURN], call.signal);
    const { controller, release } = childController(call.signal);
    try {
      const done = work({ ...call, signal: controller.signal });
      this.#active.set(controller, done);
      endTurn();
      await done;
    } finally {
      this.#active.delete(controller);
      endTurn();
      release();
    }
  }

  #extend(call: CommandCall, report: Report = () => undefined): BackupCall {
    return { ...call, seams: this.seams, turns: this.#turns, report };
  }
}

/** A volume that is being moved or restored waits for its turn. */
function dueNames(tx: ReadTx, { clock, locks }: CommandCall): readonly string[] {
  if (!writesBackups(tx)) return [];
  const timetable = timetableOf(tx);
  const isDue = (record: BackupRecord): boolean =>
    dueMs(record, timetable) <= clock.wallMs() ||
    (record.name === STATE_RECORD && isDueAfterRotation(record, rootDigestOf(tx), clock.wallMs()));
  return backupRecords(tx)
    .filter(isDue)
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
