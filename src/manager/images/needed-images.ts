import { neededSpecs } from "../replicated-store/records/needed-specs.ts";
import { allProjects } from "../replicated-store/records/project-records.ts";
import type { ReadTx } from "../store/store.ts";
import { currentImages, imageIdentity } from "../../model/disks/pulled-images.ts";
import { keptCopies } from "../replicated-store/records/kept-images.ts";
import { imageKey } from "../../model/images/reference.ts";

/** Filters a node's references, so that a worker learns no other image names. */
export function neededImages(tx: ReadTx, references: readonly string[]): readonly string[] {
  const images = [
    ...neededSpecs(tx).flatMap(({ container }) => container?.image ?? []),
    ...allProjects(tx).flatMap(({ state }) => currentImages(state?.images ?? [])),
    ...keptCopies(tx).map(imageKey),
  ];
  const needed = new Set(images.map(imageIdentity));
  return references.filter((each) => needed.has(imageIdentity(each)));
}
