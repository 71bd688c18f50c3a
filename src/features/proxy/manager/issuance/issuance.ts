// The leader's loop for certificates. It keeps no state of its own, apart from the jobs in progress.

import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { Change, ReadTx } from "../../../../manager/store/store.ts";
import type { ManagedName } from "../../../../model/generated/types.ts";
import { proxySettings } from "../../../../model/proxy/settings.ts";
import { isEntryJob } from "../../../../model/task/service-mode.ts";
import { runStoredJobs, type StoredJobs } from "../../../../manager/leader/stored-jobs.ts";
import { planJobs, type Job } from "../../core/certificates/jobs.ts";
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

type Runner = (deps: IssuanceDeps, name: string, signal: AbortSignal) => Promise<void>;

const RUNNERS: Readonly<Record<Job["kind"], Runner>> = {
  createKey: createAccountKey,
  register,
  order: orderCertificate,
  sign: signCertificate,
  advise: fetchAdvice,
};

export function runIssuance(deps: IssuanceDeps, term: AbortSignal): Promise<void> {
  const jobs: StoredJobs<Job> = {
    failure: "issuance failed",
    isAffectedBy: changesPlan,
    prepare: () => updateRecords(deps),
    plan: (tx) => {
      const state = readEnabled(tx);
      return state ? planJobs(state, deps.clock.wallMs()) : { jobs: [] };
    },
    keyOf: ({ name }) => name,
    run: ({ kind, name }, signal) => RUNNERS[kind](deps, name, signal),
    maxRunning: 5,
    pauseMs: 50,
    // A repeated order counts against the CA's rate limit.
    unexpectedRetryMs: 60_000,
  };
  return runStoredJobs(deps, jobs, term);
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
