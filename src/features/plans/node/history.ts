import { revisionsOf } from "../../../manager/replicated-store/records/revision-records.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { notFound } from "../../../manager/validation/refuse.ts";
import type { BoardRevision } from "../../../model/board/details.ts";
import { fieldText, missingText } from "../../../model/board/text.ts";
import type { Revision } from "../../../model/generated/types.ts";
import { withAutoscaledCount } from "../../../model/labels/autoscaling.ts";
import { timestampMs } from "../../../model/time.ts";
import { changedSpecFields } from "./describe-plan.ts";
import { withCurrentObjects } from "../../../manager/control-api/services/rollouts.ts";

/** Returns the revisions, oldest first, each with its changes to the one before. */
export function historyOf(tx: ReadTx, serviceId: string): readonly Revision[] {
  const all = revisionsOf(tx, tx.services.get(serviceId) ?? notFound("service", serviceId));
  return all.map(({ revision, spec }, at) => {
    const before = all[at - 1]?.spec;
    const fields =
      spec && before ? changedSpecFields(tx, withAutoscaledCount(before, spec), spec) : [];
    const missing = spec ? withCurrentObjects(tx, spec, spec, revision).missing : ["its spec"];
    return { ...revision, fields, missing };
  });
}

/** Newest first. */
export function boardHistory(tx: ReadTx, serviceId: string): readonly BoardRevision[] {
  return historyOf(tx, serviceId)
    .map(({ number, at, author, cause, fields, missing }) => ({
      number,
      ...(at && { atMs: timestampMs(at) }),
      author,
      changes: [
        ...(cause === "" ? [] : [cause]),
        ...fields.map(fieldText),
        ...missingText(missing),
      ],
    }))
    .reverse();
}
