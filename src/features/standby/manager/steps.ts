import { errorCodeOf } from "../../../base/errors.ts";
import { diverged } from "../../../manager/volumes/core/standby-state.ts";
import type { VolumeProgress } from "../../../model/generated/types.ts";
import { isShutDown } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { isFill, type Step } from "../core/next-step.ts";
import { chooseStandby, spreadStandby, renewCopy } from "./choose.ts";
import { confirmCopy } from "./idle-round.ts";
import { fetchLastWrites } from "./last-round.ts";
import type { Pacing } from "./pacing.ts";
import { failOver, type Objection } from "./promote.ts";
import { changeRecord, linkRecord, releaseCopy, sameGroup, observe } from "./records.ts";
import { relocate } from "./relocate.ts";
import { retireHome } from "./retire-home.ts";
import { keepFailover, returnHome } from "./return-home.ts";
import { copyOnce } from "./round.ts";
import { homeNodeOf, measurePool, type TurnCall } from "./standby-call.ts";
import { switchOver } from "./switch-over.ts";
import { runsOnHome } from "../core/failover-rule.ts";
import { askStandby, compareCopies } from "./compare.ts";
import { STALL_MS } from "./stall.ts";
import { backoffMs, type Backoff } from "../../../base/backoff.ts";
import { projectOf } from "../../../manager/volumes/core/pool-sharing.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { newId } from "../../../system/entropy.ts";
import {
  affectedGroups,
  hostGroupOf,
  mayJoinPool,
  misplacedNames,
  plannedPoolOf,
} from "../core/relocation.ts";
import { withCopyProgress } from "./progress.ts";
import { longWorkKeys, type Turn } from "./turns.ts";
import { clearUnprotected } from "./coverage.ts";

const STALLS: Backoff = { firstMs: STALL_MS, maxMs: 32 * STALL_MS };

export interface StepCall extends TurnCall, Pick<Turn, "protect" | "giveWay"> {
  readonly pacing: Pacing;
  /** Objects unless an automatic failover is due. */
  readonly autoObjection: Objection;
}

type StepWork = (call: StepCall, group: StandbyGroup) => Promise<void>;

export const STEPS: Readonly<Record<Step, StepWork>> = {
  failOver: locked(async (call, group) => {
    call.protect();
    await fetchLastWrites(call, group);
    await failOver(call, group, call.autoObjection, "auto");
  }),
  switch: locked(leaveHome),
  keep: (call, group) => call.update((tx) => keepFailover(tx, group)),
  return: locked((call, group) =>
    returnHome(call, group, () => (call.pacing.hasStoppedServices = true)),
  ),
  drop: (call, group) =>
    call.update((tx) => {
      const now = sameGroup(tx, group);
      releaseCopy(tx, call, now.record?.id ?? "", "no service asks for a standby");
      for (const name of now.names) clearUnprotected(tx, name);
      // Without services, only the record says that the volumes keep a history.
      if (now.mode !== "history") linkRecord(tx, now, undefined);
    }),
  retire: locked(retireHome),
  relocate: locked(changePool),
  spread: spreadStandby,
  choose: chooseStandby,
  renew: renewCopy,
  refill: renewCopy,
  copy: (call, group) => withCopyProgress(call, group, (onBytes) => copy(call, group, onBytes)),
  compare,
  async measure(call, group) {
    const { spaceWarning } = await measurePool(call, group);
    await call.update((tx) => observe(tx, group.record, { spaceWarning }));
  },
};

/** Returns the keys that the step needs beside the group's volumes. Some only one of several groups may have at a time. */
export function keysOfStep(
  step: Step,
  { names, homeId, services }: StandbyGroup,
): readonly string[] {
  if (step === "spread" || step === "renew") return [`/${step}`, ...longWorkKeys(names)];
  if (isFill(step) || step === "retire") return longWorkKeys(names);
  // The second group of a project then finds the pool of the first.
  const projects = step === "relocate" ? services.flatMap((each) => projectOf(each) ?? []) : [];
  return projects.map((project) => `/relocate ${homeId} ${project}`);
}

function changePool(call: StepCall, group: StandbyGroup): Promise<void> {
  const move = call.store.view((tx) => {
    const view = volumeView(tx);
    const found = mayJoinPool(view, group) ? hostGroupOf(view, group) : undefined;
    const host = found?.ok ? found.value : undefined;
    const id =
      group.mode === undefined
        ? ""
        : (host ?? group).poolId || (plannedPoolOf(view, group) ?? newId(call.entropy));
    return { id, names: misplacedNames(view, group), others: affectedGroups(view, group, host) };
  });
  return relocate(call, group, move, () => (call.pacing.hasStoppedServices = true));
}

function locked(work: StepWork): StepWork {
  return (call, group) => call.locks.whileLocked(group.names, call.signal, () => work(call, group));
}

/** With `auto`, an unfit home's lease runs out during the switch. If that takes longer, a failover follows. */
function leaveHome(call: StepCall, group: StandbyGroup): Promise<void> {
  const isUnfit = isEvacuated(homeNodeOf(call, group));
  const isUrgent = isUnfit && group.mode === "auto";
  const onProgress = ({ step }: VolumeProgress): void => {
    if (step === "stopping" && isUnfit && !isUrgent) call.pacing.hasStoppedServices = true;
  };
  return switchOver(call, group, onProgress, isUrgent ? { onStopped: call.protect } : undefined);
}

async function copy(
  call: StepCall,
  group: StandbyGroup,
  onBytes: (count: number) => void,
): Promise<void> {
  const { pacing, clock } = call;
  const startMs = clock.monotonicMs();
  const isRejection = (error: unknown): boolean =>
    !call.signal.aborted && errorCodeOf(error) === "failedPrecondition";
  const onStandbyFault = (error: unknown): void => {
    if (errorCodeOf(error) === "deadlineExceeded") pacing.stalls++;
    if (isRejection(error)) pacing.standbyFaults++;
  };
  // A standby that is only slow, and that no node can replace, must finish in the end.
  const stallMs = backoffMs(STALLS, pacing.stalls + 1);
  if (pacing.stalls > 0) call.giveWay();
  const options = { stallMs, onBytes, onStandbyFault };
  const isCurrent = pacing.isIdle && (await confirmCopy(call, group, options));
  const bytes = isCurrent
    ? 0
    : await copyOnce(call, group, options).catch((error: unknown) => {
        if (isRejection(error)) pacing.rejections++;
        throw error;
      });
  pacing.copied(startMs, bytes, isShutDown(homeNodeOf(call, group)));
}

async function compare(call: StepCall, group: StandbyGroup): Promise<void> {
  // After a reboot, a task is stored as running for a moment. A machine restored with its memory keeps running it.
  const isWriting = call.pacing.wasRunningOutdated && runsOnHome(group);
  call.pacing.wasRunningOutdated = runsOnHome(group);
  if (isWriting && group.record?.conflict === "older")
    await call.update((tx) => changeRecord(tx, group.record, diverged));
  else await compareCopies(call, group, await askStandby(call, group));
}
