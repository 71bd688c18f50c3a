/** The digest of a tag's image for each platform of the nodes. Undefined if it has none for one. */
export type PlatformImages = readonly (string | undefined)[];

export function hasOtherImage(pinned: PlatformImages, latest: PlatformImages): boolean {
  // If no platform matches, it is unknown which image the hosts run.
  if (!pinned.some(Boolean)) return true;
  return latest.some((each, at) => each !== undefined && each !== pinned[at]);
}
