import { listNames } from "../../../base/text.ts";
import { standbyRecordOf } from "../../../manager/volumes/core/standby.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import type { Caller } from "../../../model/access/caller.ts";
import { type ProjectData, type Standby, makeProjectData } from "../../../model/generated/types.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { takesRounds } from "../core/next-step.ts";
import { lockedProject } from "./rewind/project-calls.ts";
import { projectVolumes } from "./rewind/project-volumes.ts";
import type { Standbys } from "./standbys.ts";

const WAIT_MS = 30_000;
const POLL_MS = 100;

/** Waits until a failover would keep the project's writes so far. It does not wait for a first copy. */
export async function awaitStandbys(
  standbys: Standbys,
  { store, clock, signal }: CommandCall,
  name: string,
  caller: Caller,
): Promise<ProjectData> {
  const { own } = store.view((tx) => projectVolumes(tx, lockedProject(tx, name, caller)));
  const sinceMs = Math.floor(clock.wallMs());
  const endMs = clock.monotonicMs() + WAIT_MS;
  const recordOf = (volume: string): Standby | undefined =>
    store.view((tx) => standbyRecordOf(volumeView(tx), volume));
  const copied = own.flatMap((volume) => {
    const record = recordOf(volume);
    return record?.snapshot && record.names.includes(volume) ? { volume, id: record.id } : [];
  });
  for (;;) {
    // After a failover, the next standby's copy says nothing about these writes.
    const behind = copied.filter(({ volume, id }) => {
      const record = recordOf(volume);
      return record?.id !== id || record.copiedMs < sinceMs;
    });
    if (behind.length === 0) return makeProjectData();
    const isHopeless = behind.every(({ volume, id }) => {
      const record = recordOf(volume);
      return record?.id !== id || !store.view((tx) => takesRounds(tx.nodes.get(record.nodeId)));
    });
    if (isHopeless || clock.monotonicMs() >= endMs) {
      const names = listNames(behind.map(({ volume }) => volume));
      return makeProjectData({ warnings: [`the standby of ${names} is behind`] });
    }
    for (const { id } of behind) standbys.requestRound(id);
    await clock.sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }
}
