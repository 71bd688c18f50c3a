// The leader's loop for certificates. It keeps no state of its own, apart from the jobs in progress.

import { OperationalError } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Change, ReadTx } from "../../../../manager/store/store.ts";
import type { ManagedName } from "../../../../model/generated/types.ts";
import { proxySettings } from "../../../../model/proxy/settings.ts";
import { isEntryJob } from "../../../../model/task/service-mode.ts";
import { WaitGroup } from "../../../../system/async/wait-group.ts";
import { Wake } from "../../../../system/async/wake.ts";
import { planJobs, type Job, type JobPlan } from "../../core/certificates/jobs.ts";
import { planRecords } from "../../core/certificates/renewal.ts";
import type { CertificateState } from "../../core/certificates/state.ts";
import { changesProxy } from "../../core/plan/proxy-state.ts";
import { createAccountKey, register } from "./account.ts";
import { fetchAdvice } from "./advice.ts";
import { signCertificate } from "./cluster-ca.ts";
import { orderCertificate } from "./order.ts";
import { readState } from "./read-state.ts";
import { MANAGED_NAMES, changesServedCertificates } from "./records.ts";
import type { IssuanceDeps } from "./seams.ts";

const MAX_JOBS = 5;
/** Limits the passes during a burst of commits. */
const PAUSE_MS = 50;
/** The plan's times are on the wall clock, which may jump. */
const RESYNC_INTERVAL_MS = 60_000;
/** Delays after a failure that could not be stored. */
const RETRY_MS = { expected: 1000, unexpected: 60_000 };
const IDLE: JobPlan = { jobs: [], wakeAtMs: Infinity };

type Runner = (deps: IssuanceDeps, name: string, signal: AbortSignal) => Promise<void>;

const RUNNERS: Readonly<Record<Job["kind"], Runner>> = {
  createKey: createAccountKey,
  register,
  order: orderCertificate,
  sign: signCertificate,
  advise: fetchAdvice,
};

export async function runIssuance(deps: IssuanceDeps, signal: AbortSignal): Promise<void> {
  const { store, clock } = deps;
  const wake = new Wake();
  const busy = new Set<string>();
  const work = new WaitGroup();
  const unsubscribe = store.onCommit(({ changes }) => {
    if (changes.some(changesPlan)) wake.set();
  });
  const run = async ({ kind, name }: Job): Promise<void> => {
    busy.add(name);
    await RUNNERS[kind](deps, name, signal).catch((error: unknown) => backOff(deps, error, signal));
    busy.delete(name);
    wake.set();
  };
  while (!signal.aborted) {
    try {
      await updateRecords(deps);
      const nowMs = clock.wallMs();
      const state = store.view(readEnabled);
      const { jobs, wakeAtMs } = state ? planJobs(state, nowMs) : IDLE;
      for (const job of jobs) {
        if (busy.size < MAX_JOBS && !busy.has(job.name)) work.start(run(job));
      }
      await wake.wait(signal, { clock, ms: Math.min(wakeAtMs - nowMs, RESYNC_INTERVAL_MS) });
      await clock.sleep(PAUSE_MS, signal);
    } catch (error) {
      await backOff(deps, error, signal);
    }
  }
  unsubscribe();
  await work.settled();
}

/** The end of an entry job's run releases the orders of its new names. */
function changesPlan(change: Change): boolean {
  const isOfEntryJob = change.kind === "service" && isEntryJob(change.object.spec);
  return isOfEntryJob || changesProxy(change) || changesServedCertificates(change);
}

function readEnabled(tx: ReadTx): CertificateState | undefined {
  const settings = proxySettings(tx.clusters.all()[0]);
  return settings && readState(tx, settings);
}

async function updateRecords({ store, clock }: IssuanceDeps): Promise<void> {
  if (store.view((tx) => changedRecords(tx, clock.wallMs())).length === 0) return;
  await store.update(
    (tx) => {
      for (const [name, record] of changedRecords(tx, clock.wallMs())) {
        MANAGED_NAMES.write(tx, name, record);
      }
    },
    { divisible: true },
  );
}

function changedRecords(
  tx: ReadTx,
  nowMs: number,
): readonly (readonly [string, ManagedName | undefined])[] {
  const state = readEnabled(tx);
  if (!state) return [];
  const planned = new Map(planRecords(state, nowMs).map((record) => [record.name, record]));
  return [...new Set([...planned.keys(), ...state.managed.keys()])]
    .filter((name) => !deepEqual(planned.get(name), state.managed.get(name)))
    .map((name) => [name, planned.get(name)]);
}

async function backOff(
  { clock, log }: IssuanceDeps,
  error: unknown,
  signal: AbortSignal,
): Promise<void> {
  if (signal.aborted) return;
  const isExpected = error instanceof OperationalError;
  log[isExpected ? "warn" : "error"]("issuance failed", { error });
  await clock.sleep(isExpected ? RETRY_MS.expected : RETRY_MS.unexpected, signal);
}
