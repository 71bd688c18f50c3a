import type { ServiceSpec } from "../../../model/generated/types.ts";
import { imageKeyOf, splitReference } from "../../../model/images/reference.ts";
import { IMAGES } from "../../replicated-store/image-records.ts";
import type { ReadTx } from "../../store/store.ts";
import { invalid, precondition } from "../../validation/refuse.ts";

/** Runs in the transaction that stores `spec`, so that the image cannot be deleted in between. */
export function checkStoredImage(tx: ReadTx, spec: ServiceSpec): void {
  const key = imageKeyOf(spec.task);
  if (key === undefined || IMAGES.get(tx, key)) return;
  const image = spec.task.container?.image ?? "";
  if (splitReference(image).digest === "") {
    invalid(
      `ContainerSpec: image ${image} has no digest: use the reference that "skein image push" prints`,
    );
  }
  precondition(
    `image ${image} is not in the cluster's store: run "skein image push" or "skein up"`,
  );
}
