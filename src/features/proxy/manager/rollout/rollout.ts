import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { createService, storeService } from "../../../../manager/control-api/services/services.ts";
import type { LeaderDeps } from "../../../../manager/leader/loop-deps.ts";
import type { Reconciler } from "../../../../manager/leader/reconciler.ts";
import { requestStop } from "../../../../manager/leader/task-writes.ts";
import { changeSpec } from "../../../../manager/specs/change-spec.ts";
import type { WriteTx } from "../../../../manager/store/store.ts";
import { proxyObstacle } from "../../../../manager/validation/validate-proxy.ts";
import {
  TaskState,
  makeService,
  makeVersion,
  type Secret,
  type Service,
} from "../../../../model/generated/types.ts";
import { findProxy } from "../../../../model/proxy/proxy-service.ts";
import { configIdOf } from "../../../../model/proxy/reload.ts";
import { proxySettings, type ProxySettings } from "../../../../model/proxy/settings.ts";
import { timestampOf } from "../../../../model/time.ts";
import { newId } from "../../../../system/entropy.ts";
import { changesServedCertificates } from "../issuance/records.ts";
import { INITIAL_SPEC, withRevision } from "../../core/plan/proxy-spec.ts";
import {
  changesBackends,
  changesProxy,
  configSecrets,
  handoverWaitMs,
  retryAtMs,
  servesCurrentSpec,
  startWaitMs,
  strandedTasks,
  unusedSecrets,
} from "../../core/plan/proxy-state.ts";
import { retireExposingConfigs } from "./exposure.ts";
import { findRevision, readWanted, storeRevision } from "./revisions.ts";
import { finishReloads, startReloads } from "./reloads.ts";
import { PROJECTS } from "../../../../manager/replicated-store/records/project-records.ts";

const KEY = "proxy";
/** Lets the services of one stack share a revision. */
const BATCH_DELAY_MS = 300;

interface RolloutDeps extends Pick<LeaderDeps, "clock" | "entropy"> {
  /** Absent in a plan, which logs nothing. */
  readonly onUpdate?: (text: string) => void;
}

/** Keeps the proxy's service and its configuration in line with the settings, routes and certificates. */
export function proxyRollout(deps: LeaderDeps): Reconciler {
  return {
    name: "proxy",
    batchDelayMs: BATCH_DELAY_MS,

    allKeys: () => [KEY],

    keysFor: (change, tx) =>
      changesProxy(change) ||
      changesBackends(change, tx) ||
      changesServedCertificates(change) ||
      PROJECTS.isChangedBy(change)
        ? [KEY]
        : [],

    reconcile: (tx) => reconcileProxy(tx, { ...deps, onUpdate: (text) => deps.log.info(text) }),
  };
}

/** Returns the delay of the next pass. */
export function reconcileProxy(tx: WriteTx, deps: RolloutDeps): number | undefined {
  const settings = proxySettings(tx.clusters.all()[0]);
  const proxy = findProxy(tx.services);
  if (settings) return maintain(tx, deps, settings, proxy);
  // The service goes last, with the secret that it mounts, because it makes a new leader run this loop.
  const mountedId = proxy && configIdOf(proxy.spec.task);
  const others = configSecrets(tx).filter(({ id }) => id !== mountedId);
  if (removeOne(tx, others)) return 0;
  removeOne(tx, configSecrets(tx));
  if (proxy) tx.remove("service", proxy.id);
  return undefined;
}

function maintain(
  tx: WriteTx,
  deps: RolloutDeps,
  settings: ProxySettings,
  proxy: Service | undefined,
): number | undefined {
  if (proxyObstacle(tx) !== undefined) return undefined;
  const nowMs = deps.clock.wallMs();
  const wanted = readWanted(tx, settings, nowMs);
  const secret = findRevision(tx, wanted);
  const surplus = unusedSecrets(tx, proxy).filter((each) => each !== secret);
  if (removeOne(tx, surplus)) return 0;
  const secretId = (): string => secret?.id ?? storeRevision(tx, newId(deps.entropy), wanted);
  if (!proxy) {
    const spec = withRevision(INITIAL_SPEC, wanted, secretId());
    createService(tx, makeService({ id: newId(deps.entropy), specVersion: makeVersion() }), spec);
    return undefined;
  }
  const reloadMs = finishReloads(tx, proxy, nowMs);
  for (const task of strandedTasks(tx, proxy)) {
    requestStop(tx, deps, task, TaskState.SHUTDOWN, "the proxy has a newer configuration");
  }
  if (secret && deepEqual(withRevision(proxy.spec, wanted, secret.id), proxy.spec))
    return retireExposingConfigs(tx, deps, proxy, wanted) ?? (reloadMs || undefined);
  const retryMs = retryAtMs(proxy, secret);
  const waitMs =
    retryMs === undefined
      ? Math.max(
          reloadMs,
          startWaitMs(tx, proxy, nowMs),
          handoverWaitMs(tx, proxy, wanted.networkIds, nowMs),
        )
      : retryMs - nowMs;
  if (waitMs > 0) return waitMs;
  const spec = withRevision(proxy.spec, wanted, secretId());
  const hasServed = servesCurrentSpec(tx, proxy);
  const change = { kind: "reconfigureProxy", spec, hasServed } as const;
  storeService(tx, proxy, changeSpec(tx, proxy, change, timestampOf(nowMs)));
  if (retryMs === undefined) startReloads(tx, proxy, wanted);
  deps.onUpdate?.(
    retryMs === undefined ? "updating the proxy" : "retrying the update of the proxy",
  );
  return undefined;
}

/** A log entry holds the whole secret, also for a removal, so a transaction has room for one. */
function removeOne(tx: WriteTx, [secret]: readonly Secret[]): boolean {
  if (secret) tx.remove("secret", secret.id);
  return secret !== undefined;
}
