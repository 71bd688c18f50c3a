import type { Backups } from "../../features/backups/manager/backups.ts";
import { precondition } from "../../manager/validation/refuse.ts";
import {
  makeBackupOverview,
  makeBackupProgress,
  type BackupProgress,
  type RestoreProgress,
} from "../../model/generated/types.ts";
import { progressOf } from "../../system/async/progress.ts";
import { serve, type CallContext, type Route } from "../../system/rpc.ts";
import { BACKUP_SETTINGS } from "../../manager/volumes/backup-records.ts";
import type { CommandCall } from "../../features/volumes/manager/command-call.ts";
import type { VolumeCommands } from "../../features/volumes/manager/volume-commands.ts";
import { BackupsService as Service } from "../../wire/generated/services.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { WriterWatch } from "../../manager/leader/writer/writer-watch.ts";
import type { OpenHistory } from "../../features/volumes/manager/volume-history.ts";

/** The leader's entry to src/features/backups, which loads only once backups are enabled. */
export class LazyBackups {
  readonly #volumes: VolumeCommands;
  readonly #open: (() => Promise<Backups>) | undefined;
  readonly #openHistory: OpenHistory;
  #backups: Promise<Backups> | undefined;

  readonly routes: readonly Route[] = [
    serve(Service.Enable, (request, context) =>
      this.#volumes.call(context, async (call) => (await this.#load()).enable(call, request)),
    ),
    serve(Service.Disable, (_, context) =>
      this.#volumes.call(context, async (call) =>
        isOn(call) ? (await this.#load()).disable(call) : makeBackupOverview(),
      ),
    ),
    serve(Service.List, (_, context) =>
      this.#volumes.call(context, async (call) =>
        isOn(call) ? (await this.#load()).list(call) : makeBackupOverview(),
      ),
    ),
    serve(Service.Snapshots, ({ names: [name = ""] }, context) =>
      this.#volumes.call(context, async (call) => ({
        snapshots: await (await this.#enabled(call)).snapshots(call, name),
      })),
    ),
    serve(Service.Run, ({ names }, context) =>
      this.#follow(context, (backups, call, report) => backups.run(call, names, report)),
    ),
    serve(Service.Restore, (request, context) =>
      this.#volumes.stream(context, (call) =>
        progressOf<RestoreProgress>(async (report) => {
          const openHistory = this.#openHistory;
          const backups = await (request.usePoints ? this.#load() : this.#enabled(call));
          return backups.restore({ ...call, openHistory }, request, report);
        }, call.signal),
      ),
    ),
    serve(Service.Verify, ({ names }, context) =>
      this.#follow(context, (backups, call, report) => backups.verify(call, names, report)),
    ),
  ];

  constructor(
    volumes: VolumeCommands,
    open: (() => Promise<Backups>) | undefined,
    openHistory: OpenHistory,
  ) {
    this.#openHistory = openHistory;
    this.#volumes = volumes;
    this.#open = open;
  }

  /** Runs the schedule and `watch` until the call's signal aborts. */
  async run(term: CommandCall, watch: WriterWatch): Promise<void> {
    if (!isOn(term)) {
      using enabled = watchStore(term.store, (change) => BACKUP_SETTINGS.isChangedBy(change));
      await enabled.wait(term.signal);
    }
    if (term.signal.aborted) return;
    const backups = await this.#load();
    await runConcurrently(term.signal, [
      (signal) => backups.schedule({ ...term, signal }),
      (signal) =>
        watch.run(
          (isAfterOutage) => backups.checkWriter({ ...term, signal }, isAfterOutage),
          signal,
        ),
    ]);
  }

  #follow(
    context: CallContext,
    work: (
      backups: Backups,
      call: CommandCall,
      report: (progress: Partial<BackupProgress>) => void,
    ) => Promise<void>,
  ): AsyncGenerator<BackupProgress> {
    return this.#volumes.stream(context, (call) =>
      progressOf<BackupProgress>(
        async (report) =>
          work(await this.#enabled(call), call, (progress) => report(makeBackupProgress(progress))),
        call.signal,
      ),
    );
  }

  #enabled(call: CommandCall): Promise<Backups> {
    return isOn(call)
      ? this.#load()
      : precondition('backups are off: run "skein backup enable LOCATION"');
  }

  #load(): Promise<Backups> {
    return (this.#backups ??= this.#open?.() ?? precondition("this manager cannot run backups"));
  }
}

function isOn({ store }: CommandCall): boolean {
  return store.view((tx) => BACKUP_SETTINGS.get(tx, "") !== undefined);
}
