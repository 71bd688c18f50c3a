import { OperationalError } from "../../base/errors.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Context } from "../../system/context.ts";
import type { DaemonOptions } from "../config/daemon-options.ts";
import type { Member } from "../membership/member.ts";
import { runAdoption } from "./adoption.ts";
import type { BackupSchedule } from "./schedule-options.ts";

type Loop = (signal: AbortSignal) => Promise<void>;
type Deps = Context & { readonly options: DaemonOptions };

/** Returns a member's loops for disaster recovery. */
export function recoveryLoops(deps: Deps, member: Member): readonly Loop[] {
  return [
    (signal) => runAdoption(deps, member, signal),
    (signal) => followSchedule(deps, member, signal),
  ];
}

/** Restarts the schedule after each reload, which also retries a failed backup. */
async function followSchedule(deps: Deps, member: Member, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const { backup: schedule } = deps.options;
    const loops: Loop[] = [(inner) => member.optionsReloaded.wait(inner)];
    if (schedule) loops.push((inner) => runSchedule(schedule, deps, member, inner));
    else member.backupStatus = undefined;
    await runConcurrently(signal, loops, { untilFirst: true });
  }
}

async function runSchedule(
  schedule: BackupSchedule,
  context: Context,
  member: Member,
  signal: AbortSignal,
): Promise<void> {
  const status = (member.backupStatus ??= { isFailing: false, lastSuccessMs: 0 });
  const { runBackupSchedule } = await import("./schedule.ts");
  const { takeBackup } = await import("./take-backup.ts");
  const take = (passphrase: Uint8Array): Promise<AsyncIterable<Uint8Array>> => {
    const { manager } = member;
    if (!manager) throw new OperationalError("unavailable", "This node's manager has stopped");
    return takeBackup(manager, { passphrase, allowStale: false }, context, signal);
  };
  const isManager = (): boolean => member.manager !== undefined;
  const root = (): string => member.credentials.root;
  const { clusterId } = member.state;
  await runBackupSchedule(
    schedule,
    { ...context, clusterId, status, isManager, root, takeBackup: take },
    signal,
  );
}
