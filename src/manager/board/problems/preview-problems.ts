// A preview is the temporary stack of a pull request. Broken ones are routine, so their problems
// are only notices.

import { previewNameOf } from "../../../model/access/rules/patterns.ts";
import type { Problem } from "../../../model/board/messages.ts";
import type { Service } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { mountsOf } from "../../../model/task/named-volumes.ts";
import { stackNameOf } from "../outages/maintenance.ts";
import type { FoundRisk } from "../risks/risk-view.ts";
import type { Situation } from "../situation.ts";

/** Kinds of problems whose key continues with the name of a project, or of a volume. */
const ABOUT_PROJECT = ["rollback", "deployment", "due"];
const ABOUT_VOLUME = ["standby", "survivor", "failover", "backup"];

type State = Pick<Situation, "tx" | "facts">;

export function isPreviewService(service: Service | undefined): boolean {
  return LABELS.preview.isSet(service?.spec.annotations.labels);
}

/** A preview is disposable, and ignores the settings that would protect it. Its open port still matters. */
export function isHarmlessInPreview(tx: State["tx"], { key, serviceId = "" }: FoundRisk): boolean {
  return !key.startsWith("port:") && isPreviewService(tx.services.get(serviceId));
}

/** Returns the preview that owns the volume, unless another stack mounts one of that preview's volumes. */
export function previewOfVolume({ tx, facts }: State, name: string): string | undefined {
  const stack = previewNameOf(name);
  if (facts.isPreview?.(tx, stack) !== true) return undefined;
  const isForeign = (service: Service): boolean =>
    stackNameOf(service) !== stack &&
    mountsOf(service.spec.task).some(({ source }) => previewNameOf(source) === stack);
  return tx.services.all().some(isForeign) ? undefined : stack;
}

/** Also true for a removed node whose missing data is only that of previews. */
export function concernsPreview(
  state: State,
  { key, serviceId, consequences = [] }: Pick<Problem, "key" | "serviceId" | "consequences">,
): boolean {
  const { tx, facts } = state;
  if (serviceId !== undefined) return isPreviewService(tx.services.get(serviceId));
  const [kind = "", name = ""] = key.split("/");
  if (ABOUT_PROJECT.includes(kind)) return facts.isPreview?.(tx, name) === true;
  if (ABOUT_VOLUME.includes(kind)) return previewOfVolume(state, name) !== undefined;
  return kind === "removed" && consequences.every((each) => concernsPreview(state, each));
}
