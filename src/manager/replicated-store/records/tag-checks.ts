import { makeTagCheckTimes, type TagCheckTimes } from "../../../model/generated/types.ts";
import { checkKeyOf, servicesToCheck, type TagFindings } from "../../../model/images/tag-checks.ts";
import { TagCheckCodec, TagCheckTimesCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";

export const TAG_CHECKS = new ResourceKind("skein.v1.TagCheck", TagCheckCodec);
/** One record, under "". */
export const TAG_CHECK_TIMES = new ResourceKind("skein.v1.TagCheckTimes", TagCheckTimesCodec);

export function tagCheckTimes(tx: ReadTx): TagCheckTimes {
  return TAG_CHECK_TIMES.get(tx, "") ?? makeTagCheckTimes();
}

/** A service with a new image has no record, so an update ends its notice at once. */
export function tagFindings(tx: ReadTx): TagFindings {
  const { checkedMs, newsMs } = tagCheckTimes(tx);
  const services = checkedMs === 0 ? [] : servicesToCheck(tx.clusters.all()[0], tx.services.all());
  const checked = services.flatMap((service) => {
    const check = TAG_CHECKS.get(tx, checkKeyOf(service));
    return check ? { service, check } : [];
  });
  return { checked, newsMs };
}
