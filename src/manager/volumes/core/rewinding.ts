import type { VolumeHome } from "../../../model/generated/types.ts";

/** A rewind's lock outlasts its command, its leader and a failover. Only src/features/standby ends it. */
export function isRewinding({ hold, rewind }: VolumeHome): boolean {
  return hold !== undefined && hold.id === rewind?.id;
}

export function rewindProblem({ name, hold, rewind }: VolumeHome): string {
  const state = rewind?.error
    ? `the leader tries again after this error: ${rewind.error}`
    : "its services start again once that is complete";
  return `volume ${name} is being ${hold?.activity ?? "rewound"}: ${state}`;
}
