import type { SiteCheck } from "../../../model/generated/types.ts";
import { FEATURES, managersHave } from "../../../model/node/features.ts";
import { SiteCheckCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";
import { declaredDependencies } from "./project-records.ts";

/** Keyed by the route's name. */
export const SITE_CHECKS = new ResourceKind("skein.v1.SiteCheck", SiteCheckCodec);

/** The input of `judgeSites`. */
export const SITE_FACTS = { dependencies: declaredDependencies, check: siteCheckOf };

/** An older leader would not update the record. */
function siteCheckOf(tx: ReadTx, name: string): SiteCheck | undefined {
  const check = SITE_CHECKS.get(tx, name);
  if (!check) return undefined;
  // A manager that is just joining must not end an outage.
  const described = tx.nodes.all().filter(({ description }) => description?.engine);
  return managersHave(described, FEATURES.probes) ? check : undefined;
}
