import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { isShutDown } from "../../../model/node/condition.ts";
import type { WaitGroup } from "../../../system/async/wait-group.ts";
import { imagesOf } from "../../volumes/manager/move.ts";
import type { StandbyGroup } from "../core/groups.ts";
import type { Step } from "../core/next-step.ts";
import { chooseStandby } from "./choose.ts";
import type { Pacing } from "./pacing.ts";
import { failOver, type Objection } from "./promote.ts";
import { changeRecord, linkRecord, sameGroup } from "./records.ts";
import { relocate } from "./relocate.ts";
import { copyOnce } from "./round.ts";
import { homeNodeOf, measurePool, standbyOf, type StandbyCall } from "./standby-call.ts";
import { switchOver } from "./switch-over.ts";
import { runsOnHome } from "../core/failover-rule.ts";
import { askStandby, compareCopies } from "./compare.ts";
import { STALL_MS } from "./stall.ts";
import { backoffMs, type Backoff } from "../../../base/backoff.ts";

/** The cleanup of unused images may have removed them since. */
const PULL_AGAIN_MS = 3_600_000;
const STALLS: Backoff = { firstMs: STALL_MS, maxMs: 32 * STALL_MS };

export interface StepCall extends StandbyCall {
  readonly pacing: Pacing;
  /** Objects unless an automatic failover is due. */
  readonly autoObjection: Objection;
  /** For work that must not delay the next round. It ends with `termSignal`. */
  readonly background: WaitGroup;
  readonly termSignal: AbortSignal;
}

export const STEPS: Readonly<Record<Step, (call: StepCall, group: StandbyGroup) => Promise<void>>> =
  {
    failOver: (call, group) =>
      call.locks.whileLocked(group.names, call.signal, () =>
        failOver(call, group, call.autoObjection),
      ),
    switch: (call, group) =>
      call.locks.whileLocked(group.names, call.signal, () =>
        switchOver(call, group, () => undefined),
      ),
    drop: (call, group) => call.update((tx) => linkRecord(tx, sameGroup(tx, group), undefined)),
    relocate: (call, group) => relocate(call, group, () => (call.pacing.hasStoppedServices = true)),
    choose: chooseStandby,
    copy,
    compare,
    async measure(call, group) {
      const { spaceWarning } = await measurePool(call, group);
      await call.update((tx) => changeRecord(tx, group.record?.id ?? "", { spaceWarning }));
    },
  };

async function copy(call: StepCall, group: StandbyGroup): Promise<void> {
  const { pacing, clock } = call;
  const startMs = clock.monotonicMs();
  const onStandbyFault = (error: unknown): void => {
    if (errorCodeOf(error) === "deadlineExceeded") pacing.stalls++;
    if (call.signal.aborted || errorCodeOf(error) !== "failedPrecondition") return;
    // One failure may be a stream that the home's side has cut.
    pacing.needsWholeCopy = ++pacing.standbyFaults % 3 === 0;
  };
  pullImages(call, group);
  // A standby that is only slow, and that no node can replace, must finish in the end.
  const stallMs = backoffMs(STALLS, pacing.stalls + 1);
  const bytes = await copyOnce(call, group, {
    isWhole: pacing.needsWholeCopy,
    stallMs,
    onStandbyFault,
  });
  pacing.copied(startMs, bytes, isShutDown(homeNodeOf(call, group)));
}

async function compare(call: StepCall, group: StandbyGroup): Promise<void> {
  // After a reboot, a task is stored as running for a moment. A machine restored with its memory keeps running it.
  const isWriting = call.pacing.wasRunningOutdated && runsOnHome(group);
  call.pacing.wasRunningOutdated = runsOnHome(group);
  if (isWriting && group.record?.conflict === "older")
    await call.update((tx) => changeRecord(tx, group.record?.id ?? "", { conflict: "diverged" }));
  else await compareCopies(call, group, await askStandby(call, group));
}

/** A failover must not wait for a registry. */
function pullImages(call: StepCall, group: StandbyGroup): void {
  const { pacing, relay, log, clock } = call;
  const [{ node }, images, nowMs] = [standbyOf(call, group), imagesOf(group), clock.monotonicMs()];
  const key = [node.id, ...Object.keys(images)].join();
  if (pacing.pulled.key === key && nowMs - pacing.pulled.atMs < PULL_AGAIN_MS) return;
  pacing.pulled = { key, atMs: nowMs };
  call.background.start(
    relay.call(node, { action: "pull", images }, call.termSignal).then(
      () => undefined,
      (error: unknown) => {
        if (!call.termSignal.aborted)
          log.warn("a standby cannot pull its images", {
            nodeId: node.id,
            reason: messageOf(error),
          });
      },
    ),
  );
}
