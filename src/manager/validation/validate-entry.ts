import type { Node, NodeSpec, ServiceSpec } from "../../model/generated/types.ts";
import { isStoredImage } from "../../model/images/reference.ts";
import { findLabelError, labelsSetBy } from "../../model/labels/schema/checks.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isEntryJob, isJobSpec } from "../../model/task/service-mode.ts";
import { mountsNamedVolume } from "../../model/task/named-volumes.ts";
import { invalid } from "./refuse.ts";

const ANY_HOST = "the job must start after the loss of any host";

/** Not part of `validateServiceSpec`, which also checks Compose files before their modes are chosen. */
export function checkEntryJob(spec: ServiceSpec): void {
  if (!LABELS.runOn.isSet(spec.annotations.labels)) return;
  if (!isJobSpec(spec)) refuse("only a job can have it: use the mode replicated-job or global-job");
  if (LABELS.oneOff.isSet(spec.annotations.labels)) refuse("a one-off job cannot have it");
  if (mountsNamedVolume(spec.task))
    refuse(
      `${ANY_HOST}, so it cannot mount a volume or a directory with a home. Use a config or a secret`,
    );
}

/** Not for plans, in which an image that is yet to be pushed has only its name. */
export function checkEntryImage(spec: ServiceSpec): void {
  if (isEntryJob(spec) && !isStoredImage(spec.task.container?.image ?? ""))
    refuse(
      `${ANY_HOST}, so its image must be in the cluster's store. Give it "build:", or use "skein image push"`,
    );
}

function refuse(reason: string): never {
  invalid(`Annotations: label ${LABELS.runOn.key}=entry: ${reason}`);
}

export function validateNodeLabels(spec: NodeSpec, { spec: stored }: Node): void {
  const error = findLabelError(
    "node",
    labelsSetBy(spec.annotations.labels, stored.annotations.labels),
  );
  if (error !== undefined) invalid(`Annotations: ${error}`);
}
