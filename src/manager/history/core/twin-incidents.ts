// A twin is a container outside Skein that runs a service a second time on the same files.

import type { Incident } from "../../../model/generated/types.ts";
import { causeText } from "../../../model/node/finding-text.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { twinsOn } from "../../orchestrator/explain/explain-hosts.ts";
import type { Review } from "./review.ts";

/** A twin can last for days. If its incident had the node's ID as subject, the host's outages would join it. */
const SUBJECT_SUFFIX = "/twins";

export function hasTwins({ subjectId, isClosed }: Incident): boolean {
  return subjectId.endsWith(SUBJECT_SUFFIX) && !isClosed;
}

/** Records the time in which a node had twins. */
export function reviewTwins({ tx, book, nowMs }: Review, nodeId: string): void {
  const subjectId = nodeId + SUBJECT_SUFFIX;
  const name = nodeName(tx, nodeId);
  const causes = twinsOn(tx, nodeId).map(({ symptom }) => causeText(name, symptom));
  const [first] = causes;
  const incident =
    book.latest((each) => each.subjectId === subjectId && !each.isClosed) ??
    (first === undefined ? undefined : book.open("sick-host", subjectId, nowMs, first));
  if (!incident) return;
  for (const cause of causes) if (cause !== incident.cause) book.note(incident.id, nowMs, cause);
  if (first !== undefined) return;
  book.note(incident.id, nowMs, `${name} no longer reports a second copy`);
  book.change(incident.id, () => ({ isClosed: true }));
}
