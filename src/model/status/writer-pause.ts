import { WriterState_Pause } from "../generated/types.ts";

/** A stop of the writes that only one cluster may make. */
export interface WriterPause {
  readonly cause: Exclude<WriterState_Pause, typeof WriterState_Pause.NONE>;
  readonly location: string;
  /** Entry jobs are always included. */
  readonly includesBackups: boolean;
}

interface PauseReport {
  readonly reason: string;
  /** Condition under which the command is safe. */
  readonly condition: string;
  readonly command: string;
}

export function describePause({ cause, location, includesBackups }: WriterPause): PauseReport {
  const command = includesBackups ? "skein backup enable --adopt" : "skein entry --adopt";
  return cause === WriterState_Pause.MOVED
    ? {
        reason: "the only manager has started on another machine, so this cluster may be a copy",
        condition: "If the former machine is permanently off",
        command,
      }
    : {
        reason: `another cluster has adopted ${location}, and has replaced this one`,
        condition: "Switch these hosts off. If this cluster should replace the other instead",
        command,
      };
}

/** Returns the reason and the remedy, to follow "… are paused: ". */
export function pauseText(pause: WriterPause): string {
  const { reason, condition, command } = describePause(pause);
  return `${reason}. ${condition}, run "${command}"`;
}
