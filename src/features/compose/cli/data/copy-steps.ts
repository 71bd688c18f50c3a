import type { Service } from "../../../../cli/engine-api/service.ts";
import { makeCopyVolumeRequest } from "../../../../model/generated/types.ts";
import { withCopy, withoutDeclined } from "../../core/up/copy-records.ts";
import type { DataCopy } from "../../core/up/data-copies.ts";
import { sourceText, sourcesOf } from "../../core/up/source-changes.ts";
import type { HeldProject } from "../project/held-project.ts";
import { storageSpecOf } from "../project/changed-sources.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import type { DataStep } from "../rollout/watch-cutover.ts";
import type { CheckInput } from "./check-copy.ts";
import type { Offer } from "../../core/up/effects.ts";
import { isAmong } from "../../core/project/volume-names.ts";

export interface CarryOver extends CheckInput {
  readonly copies: readonly (DataCopy & Offer & { readonly isWanted: boolean })[];
}

/** Records which copies begin, and returns them as steps of a cutover. */
export async function copySteps(
  held: HeldProject,
  stack: string,
  { copies: all, cluster, recorded, stoppable }: CarryOver,
): Promise<readonly DataStep[]> {
  const copies = all.filter(({ isWanted }) => isWanted);
  const declined = all.filter(({ isWanted }) => !isWanted);
  await held.update({ copies: withoutDeclined(recorded, declined, cluster.data) });
  const record = (copy: DataCopy, fingerprint: string): Promise<void> =>
    held.update({ copies: withCopy(held.record?.copies ?? [], copy, fingerprint) });
  const mounts = (service: Service, source: string): boolean => {
    const spec = storageSpecOf(service.Spec.TaskTemplate);
    const sources = sourcesOf(stack, composeNameOf(stack, service), spec);
    return isAmong(new Set([...sources.values()].map(({ name }) => name)), source);
  };
  for (const copy of copies) await record(copy, "");
  return copies.map((copy) => {
    const { from, to, nodeId } = copy;
    const labels = to.mount.volumeOptions?.labels ?? {};
    return {
      copy: makeCopyVolumeRequest({
        name: from.name,
        target: to.name,
        path: to.path,
        nodeId,
        labels,
      }),
      services: stoppable.flatMap((each) =>
        mounts(each, from.name) ? (each.Spec.Name ?? []) : [],
      ),
      title: `Copying ${sourceText(from)} to ${sourceText(to)}. The original stays`,
      failure: "cannot copy the data",
      onDone: ({ fingerprint }) => record(copy, fingerprint),
    };
  });
}
