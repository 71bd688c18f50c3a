import type { Node, NodeSpec, ServiceSpec } from "../../model/generated/types.ts";
import { isStoredImage } from "../../model/images/reference.ts";
import { findLabelError, labelsSetBy } from "../../model/labels/schema/checks.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isJobSpec } from "../../model/task/service-mode.ts";
import { mountsNamedVolume } from "../../model/task/named-volumes.ts";
import { invalid } from "./refuse.ts";

/** An entry job runs when a host has died, so it must not need anything from one host. */
export function validateEntryJob(spec: ServiceSpec): void {
  if (!LABELS.runOn.isSet(spec.annotations.labels)) return;
  const refuse = (reason: string): never =>
    invalid(`Annotations: label ${LABELS.runOn.key}=entry: ${reason}`);
  if (!isJobSpec(spec)) refuse("only a job can have it: use the mode replicated-job or global-job");
  if (LABELS.oneOff.isSet(spec.annotations.labels)) refuse("a one-off job cannot have it");
  if (!isStoredImage(spec.task.container?.image ?? ""))
    refuse(
      "the job must start after the loss of any host, so its image must be in the cluster's store. " +
        'Give it "build:", or use "skein image push"',
    );
  if (mountsNamedVolume(spec.task))
    refuse(
      "the job must start after the loss of any host, so it cannot mount a volume or a directory with a home. " +
        "Use a config or a secret",
    );
}

export function validateNodeLabels(spec: NodeSpec, { spec: stored }: Node): void {
  const error = findLabelError(
    "node",
    labelsSetBy(spec.annotations.labels, stored.annotations.labels),
  );
  if (error !== undefined) invalid(`Annotations: ${error}`);
}
