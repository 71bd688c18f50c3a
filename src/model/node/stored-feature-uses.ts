import type { Cluster, Resource, Service } from "../generated/types.ts";
import { tokenNames } from "../access/api-token.ts";
import { hasBackups } from "../status/backup-status.ts";
import { STANDBY_KIND } from "../status/standby-status.ts";
import { hasAlerts } from "../status/alert-targets.ts";
import { PREVIEW_KIND } from "../access/rules/patterns.ts";
import { GATES, featureUses, type FeatureUse } from "./feature-gate.ts";

/** Returns the gated features that services, the cluster's settings and tokens use. */
export function storedFeatureUses(store: {
  readonly services: { all(): readonly Service[] };
  readonly clusters: { all(): readonly Cluster[] };
  readonly resources: { all(): readonly Resource[] };
}): readonly FeatureUse[] {
  const has = (kind: string): boolean => store.resources.all().some((each) => each.kind === kind);
  const tokens = tokenNames(store.resources.all()).map((name) => `token ${name}`);
  return [
    ...featureUses(store.services.all(), store.clusters.all()[0]),
    ...(tokens.length > 0 ? [{ gate: GATES.tokens, serviceNames: tokens }] : []),
    // A volume keeps its standby, and a preview its volumes, after the services are removed.
    ...(has(STANDBY_KIND) ? [{ gate: GATES.standby, serviceNames: ["volumes"] }] : []),
    ...(has(PREVIEW_KIND) ? [{ gate: GATES.previews, serviceNames: ["previews"] }] : []),
    ...(hasAlerts(store.resources.all())
      ? [{ gate: GATES.alerts, serviceNames: ["skein swarm alerts"] }]
      : []),
    ...(hasBackups(store.resources.all())
      ? [{ gate: GATES.backups, serviceNames: ["skein backup"] }]
      : []),
  ];
}
