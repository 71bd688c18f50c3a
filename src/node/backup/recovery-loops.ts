import { OperationalError } from "../../base/errors.ts";
import type { Context } from "../../system/context.ts";
import type { DaemonOptions } from "../daemon-options.ts";
import type { Member } from "../membership/member.ts";
import { runAdoption } from "./adoption.ts";

type Loop = (signal: AbortSignal) => Promise<void>;

/** Returns a member's loops for disaster recovery. The backup code is loaded only with a schedule. */
export function recoveryLoops(
  context: Context & { readonly options: DaemonOptions },
  member: Member,
): readonly Loop[] {
  const { backup: schedule } = context.options;
  const adoption: Loop = (signal) => runAdoption(context, member, signal);
  if (!schedule) return [adoption];
  const backups: Loop = async (signal) => {
    const { runBackupSchedule } = await import("./schedule.ts");
    const { takeBackup } = await import("./take-backup.ts");
    const take = (passphrase: Uint8Array): Promise<AsyncIterable<Uint8Array>> => {
      const { manager } = member;
      if (!manager) throw new OperationalError("unavailable", "This node's manager has stopped");
      return takeBackup(manager, { passphrase, allowStale: false }, context, signal);
    };
    const isManager = (): boolean => member.manager !== undefined;
    const { clusterId } = member.state;
    await runBackupSchedule(
      schedule,
      { ...context, clusterId, isManager, takeBackup: take },
      signal,
    );
  };
  return [adoption, backups];
}
