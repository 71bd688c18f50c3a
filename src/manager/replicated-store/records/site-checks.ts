import type { SiteCheck } from "../../../model/generated/types.ts";
import { FEATURES, managersHave } from "../../../model/node/features.ts";
import { SiteCheckCodec, AwaySitesCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";
import { declaredDependencies } from "./project-records.ts";

/** Keyed by the route's name. */
export const SITE_CHECKS = new ResourceKind("skein.v1.SiteCheck", SiteCheckCodec);

/** One record, with the key "". Absent while no site is away. */
export const AWAY_SITES = new ResourceKind("skein.v1.AwaySites", AwaySitesCodec);

/** The input of `judgeSites`. */
export const SITE_FACTS = { dependencies: declaredDependencies, check: siteCheckOf, isAway };

function siteCheckOf(tx: ReadTx, name: string): SiteCheck | undefined {
  const check = SITE_CHECKS.get(tx, name);
  return check && isMaintained(tx) ? check : undefined;
}

function isAway(tx: ReadTx, serviceId: string): boolean {
  return AWAY_SITES.get(tx, "")?.serviceIds.includes(serviceId) === true && isMaintained(tx);
}

/** An older leader would not update the records. */
function isMaintained(tx: ReadTx): boolean {
  // A manager that is just joining must not end an outage.
  const described = tx.nodes.all().filter(({ description }) => description?.engine);
  return managersHave(described, FEATURES.probes);
}
