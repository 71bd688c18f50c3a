import type { ClusterFacts, StackScope } from "../../model/access/rules/scope.ts";
import {
  fitsSeveralStacks,
  volumeFamily,
  volumeProblem,
} from "../../model/access/rules/volume-rules.ts";
import { convertedNames, directoryNameOf } from "../../model/task/origins.ts";
import { VolumeOwnerCodec } from "../../wire/generated/codecs.ts";
import { storedImages } from "../images/image-records.ts";
import { ResourceKind } from "../replicated-store/resources.ts";
import { VOLUME_HOMES, VOLUME_INVENTORIES } from "../volumes/volume-records.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { PREVIEWS, TOKENS } from "./token-records.ts";
import { LABELS } from "../../model/labels/table.ts";

/** By `volumeFamily`. Removed only with a preview, because a node that is down may still have a copy. */
export const VOLUME_OWNERS = new ResourceKind("skein.v1.VolumeOwner", VolumeOwnerCodec);

export function factsOf(tx: ReadTx): ClusterFacts {
  const { services, networks, secrets, configs } = tx;
  return {
    services,
    networks,
    secrets,
    configs,
    clusterLabels: () => tx.clusters.all()[0]?.spec.annotations.labels ?? {},
    tokenStacks: () => TOKENS.keys(tx).flatMap((name) => TOKENS.get(tx, name)?.stacks ?? []),
    isPreview: (stack) => PREVIEWS.get(tx, stack) !== undefined,
    images: () => storedImages(tx),
    volumeNames: () => [
      ...VOLUME_HOMES.keys(tx),
      ...tx.nodes
        .all()
        .flatMap(({ id }) => VOLUME_INVENTORIES.get(tx, id) ?? [])
        .flatMap(({ names, otherNames }) => [...names, ...otherNames]),
    ],
    volumeOwner: (family) => VOLUME_OWNERS.get(tx, family)?.stack,
    isDirectory: (name) =>
      // The files of a converted volume come from a host's path, and return there.
      directoryNameOf(name.replace(/\.replaced-[\w-]+$/, "")) !== undefined ||
      convertedNames(name).some((each) => VOLUME_HOMES.get(tx, each)) ||
      !!VOLUME_HOMES.get(tx, name)?.path ||
      tx.nodes.all().some(({ spec }) => LABELS.tiedPath.key + name in spec.annotations.labels),
  };
}

/** Records the owner of the stack's own volumes whose names do not show it. */
export function claimVolumes(tx: WriteTx, scope: StackScope, names: readonly string[]): void {
  for (const name of names.filter(fitsSeveralStacks)) {
    const family = volumeFamily(name);
    if (!VOLUME_OWNERS.get(tx, family) && volumeProblem(scope, name) === undefined)
      VOLUME_OWNERS.put(tx, family, { stack: scope.stack });
  }
}
