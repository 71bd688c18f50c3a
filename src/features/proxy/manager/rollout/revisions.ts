// Each revision of the proxy has one secret with Caddy's configuration.

import { memoize } from "../../../../base/object/memoize.ts";
import { equalBytes } from "../../../../base/bytes/bytes.ts";
import { fnv1a } from "../../../../base/bytes/fnv.ts";
import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import {
  makeAnnotations,
  makeSecret,
  makeSecretSpec,
  type Secret,
  type Service,
  type ServiceSpec,
  type PendingChange,
  type ProjectRecord,
} from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { findProxy } from "../../../../model/proxy/proxy-service.ts";
import type { ProxySettings } from "../../../../model/proxy/settings.ts";
import { accountThumbprint, servedCertificates } from "../issuance/records.ts";
import { readCaddyConfig, type ConfigContents } from "../../core/plan/config-contents.ts";
import { CONFIG_SECRET_PREFIX } from "../../core/plan/proxy-spec.ts";
import { configSecrets, servingTasks } from "../../core/plan/proxy-state.ts";
import { planRoutes } from "../../core/plan/route-table.ts";
import { wantedProxy, type WantedProxy } from "../../core/plan/wanted-proxy.ts";
import { configIdOf, loadedConfigId } from "../../../../model/proxy/reload.ts";
import { PROJECTS } from "../../../../manager/replicated-store/records/project-records.ts";
import { revisionsOf } from "../../../../manager/replicated-store/records/revision-records.ts";
import { routesOf } from "../../../../model/proxy/routes.ts";
import { isStoppedByDeployment } from "../../../../manager/board/outages/maintenance.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import { isStopped } from "../../../../model/task/stopped.ts";

/** Saves decoding the revisions of all services for each change. */
const routedSpecsCache = new WeakMap<Service, readonly ServiceSpec[]>();

export function readWanted(tx: ReadTx, settings: ProxySettings, nowMs: number): WantedProxy {
  const current = tx.secrets.get(configIdOf(findProxy(tx.services)?.spec.task) ?? "");
  const table = planRoutes(tx, settings.constraints, current && contentsOf(current), {
    pending: (stack, service) => pendingChanges(PROJECTS.get(tx, stack), service),
    routedSpecs: (service) => routedSpecs(tx, service),
    isStopped: (service) =>
      isStopped(service.spec) && !isStoppedByDeployment(volumeView(tx), service),
  });
  const hosts = new Set(table.routes.flatMap(({ host, http }) => (http === "only" ? [] : host)));
  return wantedProxy(
    settings,
    table,
    servedCertificates(tx, [...hosts].sort(), nowMs),
    accountThumbprint(tx),
  );
}

/** A deployer's plan must not keep a route that an admin has removed. */
function pendingChanges(
  project: ProjectRecord | undefined,
  { spec }: Service,
): readonly PendingChange[] {
  const all = project?.state?.pending ?? [];
  if (!project?.adminState || LABELS.confined.key in spec.annotations.labels) return all;
  return project.adminState.pending.filter(({ service }) =>
    all.some((each) => each.service === service),
  );
}

function routedSpecs(tx: ReadTx, service: Service): readonly ServiceSpec[] {
  const cached = routedSpecsCache.get(service);
  if (cached) return cached;
  // A large spec has no stored revision.
  const all = [
    ...revisionsOf(tx, service).map(({ spec }) => spec),
    service.previousSpec,
    service.spec,
  ];
  const specs = all.flatMap((spec) => (spec && routesOf(spec).length > 0 ? spec : []));
  routedSpecsCache.set(service, specs);
  return specs;
}

export function findRevision(tx: ReadTx, wanted: WantedProxy): Secret | undefined {
  const [digest, data] = [digestOf(wanted), new TextEncoder().encode(wanted.config)];
  return configSecrets(tx).find(
    ({ spec }) =>
      LABELS.proxyRevision.read(spec.annotations.labels) === digest && equalBytes(spec.data, data),
  );
}

/** Returns each configuration that a serving proxy has loaded. */
export function loadedConfigs(tx: ReadTx): readonly ConfigContents[] {
  const ids = new Set(servingTasks(tx, findProxy(tx.services)).map(loadedConfigId));
  return configSecrets(tx)
    .filter(({ id }) => ids.has(id))
    .map(contentsOf);
}

/** Every pass and every status reads them, and a configuration can have 1.5 MB. */
export const contentsOf = memoize((secret: Secret): ConfigContents =>
  readCaddyConfig(new TextDecoder().decode(secret.spec.data)),
);

/** Returns `id`. */
export function storeRevision(tx: WriteTx, id: string, wanted: WantedProxy): string {
  const annotations = makeAnnotations({
    name: CONFIG_SECRET_PREFIX + id,
    labels: { [LABELS.proxyRevision.key]: digestOf(wanted) },
  });
  const spec = makeSecretSpec({ annotations, data: new TextEncoder().encode(wanted.config) });
  tx.create("secret", makeSecret({ id, spec, internal: true }));
  return id;
}

/** Distinguishes revisions that have the same configuration. */
function digestOf({ image, constraints, networkIds }: WantedProxy): string {
  return fnv1a(JSON.stringify([image, constraints, networkIds])).toString(16);
}
