import type { ImageContents } from "../../../../model/images/image-types.ts";
import { splitReference } from "../../../../model/images/reference.ts";

/** An image that the files build. */
export interface BuiltImage {
  /** The name in the cluster's store, with an optional tag. */
  readonly name: string;
  /** True for `PROJECT-SERVICE`. */
  readonly hasDefaultName: boolean;
}

/**
 * Returns the stored images that `down --rmi` deletes. The store may have the only copy of an image,
 * so one with a tag that the files do not build stays. Untagged ones under a default name are earlier builds.
 */
export function deletedImages<T extends Pick<ImageContents, "Name" | "Tags">>(
  stored: readonly T[],
  built: readonly BuiltImage[],
  scope: "local" | "all",
): readonly T[] {
  const chosen = built.filter(({ hasDefaultName }) => hasDefaultName || scope === "all");
  return stored.filter(({ Name, Tags }) => {
    const namesakes = chosen.filter(({ name }) => splitReference(name).name === Name);
    if (Tags.length === 0) return namesakes.some(({ hasDefaultName }) => hasDefaultName);
    const tags = namesakes.map(({ name }) => splitReference(name).tag || "latest");
    return Tags.every((tag) => tags.includes(tag));
  });
}
