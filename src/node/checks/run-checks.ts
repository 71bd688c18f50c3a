import { errnoOf } from "../../base/errors.ts";
import type { Symptom, SymptomKind, SymptomSink } from "../../model/node/symptoms.ts";
import { reportsTimeout } from "../../model/status/stored-texts.ts";
import { unlessAborted } from "../../system/async/deadline.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Context } from "../../system/context.ts";
import type { DiskCheck, HostChecks } from "./check.ts";

const INTERVAL_MS = 5_000;
/** Deadlines count ticks, so that a stall of this process uses up only one. */
const TICK_MS = 1_000;
/** For a device that completes nothing, one without counters, and one that is busy with other requests. */
const DISK_TICKS = { stalled: 10, unknown: 60, busy: 300 };
/** With the leader's wait, this outlasts a restart of 15 s, during which systemd accepts the engine's requests. */
const ENGINE_TICKS = 12;
/** A failed change of rules is repeated every second. */
const RULES_ROUNDS = 3;
const RUNTIME_ROUNDS = 4;

/** Other errors, such as a lack of permissions or descriptors, are not the disk's. */
const DISK_ERRORS: Readonly<Record<string, SymptomKind>> = {
  EROFS: "diskReadOnly",
  ENOSPC: "diskNoInodes",
  EIO: "diskErrors",
  ESTALE: "diskErrors",
  // EUCLEAN, for which Node.js has no name: the file system is corrupt.
  "Unknown system error -117": "diskErrors",
};
const NO_PROCESSES = /EAGAIN|fork|Resource temporarily unavailable|its shell was killed/i;

export interface CheckDeps extends Pick<Context, "clock"> {
  readonly checks: HostChecks;
  readonly symptoms: SymptomSink;
}

/**
 * Tests the host until `signal` aborts. A hung check is reported and then awaited, never repeated:
 * all disks together block at most one of libuv's threads.
 */
export function runChecks(deps: CheckDeps, signal: AbortSignal): Promise<void> {
  const repeat =
    (round: (signal: AbortSignal) => Promise<void>) =>
    async (inner: AbortSignal): Promise<void> => {
      for (;;) {
        await deps.clock.sleep(INTERVAL_MS, inner);
        if (inner.aborted) return;
        await unlessAborted(round(inner), inner).catch((error: unknown) => {
          if (!inner.aborted) throw error;
        });
      }
    };
  return runConcurrently(signal, [
    repeat((inner) => checkDisks(deps, inner)),
    repeat(engineRound(deps)),
  ]);
}

async function checkDisks(deps: CheckDeps, signal: AbortSignal): Promise<void> {
  const { clock, checks, symptoms } = deps;
  const found: Symptom[] = [];
  for (const disk of checks.disks()) {
    const write = (): Promise<string> => {
      const isHung = hangRule(disk);
      const onTick = (ticks: number): void => {
        const hung = symptom(disk.isPool ? "poolHangs" : "diskHangs", disk.subject);
        if (isHung(ticks)) symptoms.set("disks", [...found, hung]);
      };
      return watched(deps, disk.write(), onTick, signal).then(() => "", errnoOf);
    };
    if (signal.aborted || DISK_ERRORS[await write()] === undefined) continue;
    await clock.sleep(TICK_MS, signal);
    const code = await write();
    const kind = DISK_ERRORS[code];
    if (kind) found.push(symptom(disk.isPool ? "poolFails" : kind, disk.subject));
  }
  if (!signal.aborted) symptoms.set("disks", found);
}

/** A write on a saturated disk can take minutes, during which the device completes others. */
function hangRule(disk: DiskCheck): (ticks: number) => boolean {
  let [last, changedAt]: [string | undefined, number] = [undefined, 0];
  return (ticks) => {
    const progress = disk.progress ? disk.progress() : "";
    if (progress === undefined) return ticks >= DISK_TICKS.unknown;
    if (progress !== (last ?? progress)) changedAt = ticks;
    last = progress;
    return ticks - changedAt >= DISK_TICKS.stalled || ticks >= DISK_TICKS.busy;
  };
}

function engineRound(deps: CheckDeps): (signal: AbortSignal) => Promise<void> {
  const { checks, symptoms } = deps;
  let [runtimeFailures, rulesFailures] = [0, 0];
  return async (signal) => {
    const answers = (call: Promise<void>, kind: SymptomKind): Promise<boolean> => {
      const onTick = (ticks: number): void => {
        if (ticks === ENGINE_TICKS) symptoms.set("engine", [symptom(kind)]);
      };
      return watched(deps, call, onTick, signal).then(
        () => true,
        () => false,
      );
    };
    // The node's description reports a stopped engine, without which the other checks mean nothing.
    const isRunning = await answers(checks.engine(signal), "engineHangs");
    const lacksRuntime = isRunning && !(await answers(checks.runtime(signal), "runtimeHangs"));
    if (signal.aborted) return;
    runtimeFailures = lacksRuntime ? runtimeFailures + 1 : 0;
    symptoms.set("engine", runtimeFailures >= RUNTIME_ROUNDS ? [symptom("runtimeHangs")] : []);

    const fault = isRunning ? programFault(checks) : undefined;
    rulesFailures = fault ? rulesFailures + 1 : 0;
    // Later errors may differ, and each change of a symptom is a write to the store.
    if (!fault || rulesFailures === RULES_ROUNDS) symptoms.set("rules", fault ? [fault] : []);

    const forwards = !isRunning || (await checks.forwards());
    symptoms.set("forwarding", forwards ? [] : [symptom("noForwarding")]);
  };
}

function programFault(checks: HostChecks): Symptom | undefined {
  if (checks.canFork?.() === false) return symptom("cannotFork");
  const error = checks.rulesFailure?.();
  // A program that is slow on a busy host has not failed.
  if (error === undefined || reportsTimeout(error)) return undefined;
  return symptom(NO_PROCESSES.test(error) ? "cannotFork" : "rulesFail", "", error);
}

/** Settles like `work`, and calls `onTick` with a count until then. */
function watched(
  { clock }: CheckDeps,
  work: Promise<void>,
  onTick: (ticks: number) => void,
  signal: AbortSignal,
): Promise<void> {
  let ticks = 0;
  const tick = (): void => {
    cancel = clock.after(TICK_MS, tick);
    onTick(++ticks);
  };
  let cancel = clock.after(TICK_MS, tick);
  return unlessAborted(work, signal).finally(() => cancel());
}

function symptom(kind: SymptomKind, subject = "", detail = ""): Symptom {
  return { kind, subject, detail };
}
