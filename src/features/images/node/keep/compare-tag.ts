// Docker Hub counts each GET of a manifest as a pull, but no HEAD.

import { messageOf } from "../../../../base/errors.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import { reportsNotFound } from "../../../../model/status/stored-texts.ts";
import { hasOtherImage, type PlatformImages } from "../../core/moved-tag.ts";
import type { TagAnswer, TagQuery } from "../../manager/tag-checks.ts";
import { parseManifest } from "../manifest.ts";
import { digestFor, readManifest } from "./download.ts";
import type { RegistryClient } from "./registry-client.ts";

/**
 * Asks whether the tag has another image than the pinned one for any of `platforms`. The tag's own
 * digest does not show that: an index changes whenever the image of any platform is rebuilt.
 */
export async function compareTag(
  registry: RegistryClient,
  { source, platforms, known }: TagQuery,
): Promise<TagAnswer> {
  const { tag, digest: pinned } = splitReference(source);
  const digest = await registry.digestOf(tag);
  if (digest === pinned) return { digest, hasMoved: false };
  if (digest === known?.digest) return known;
  const imagesIn = async (reference: string): Promise<PlatformImages> => {
    const manifest = await readManifest(registry, reference);
    const isImage = parseManifest(String(manifest)).config !== undefined;
    return platforms.map((each) => (isImage ? reference : digestFor(each, manifest)));
  };
  const latest = await imagesIn(digest);
  // A registry may delete a manifest that has lost its tag.
  const former = await imagesIn(pinned).catch((error: unknown) => {
    if (!reportsNotFound(messageOf(error))) throw error;
    return [];
  });
  return { digest, hasMoved: hasOtherImage(former, latest) };
}
