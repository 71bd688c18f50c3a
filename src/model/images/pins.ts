import type { ProjectImage } from "../generated/types.ts";
import { familiarImage } from "../task/equivalent-container.ts";
import { isStoredImage, splitReference } from "./reference.ts";

/** Bounds a project's record. The least recently used tags are dropped. */
export const MAX_PINS = 200;

/** The image that a tag stands for. `reference` has no digest if no registry could be asked. */
export type Pin = Pick<ProjectImage, "reference" | "platforms">;

/** Returns one spelling for `redis`, `redis:latest` and `docker.io/library/redis`. */
export function canonicalImage(image: string): string {
  const { tag, digest } = splitReference(image);
  return familiarImage(image) + (tag === "" && digest === "" ? ":latest" : "");
}

export function hasDigest(image: string): boolean {
  return image.includes("@");
}

export function isPinOf(tag: string, { reference }: Pin): boolean {
  return reference === tag || reference.startsWith(`${tag}@`);
}

/**
 * Adds the images of the deployed services to the record's. They are newer than the record if an
 * older CLI or `service update` has set them. Of several for one tag, the first in `deployed` wins.
 * A private one counts only for its own service.
 */
export function currentPins(
  recorded: readonly ProjectImage[],
  deployed: readonly { readonly tag: string; readonly pin: Pin; readonly isPrivate?: boolean }[],
): ReadonlyMap<string, ProjectImage> {
  const pins = new Map(
    recorded.filter((each) => isPinOf(each.name, each)).map((each) => [each.name, each]),
  );
  for (const tag of new Set(deployed.map((each) => each.tag))) {
    const inUse = deployed.flatMap((each) => (each.tag === tag ? each.pin : []));
    const known = pins.get(tag);
    const replaces = (known?.replaces ?? []).filter((old) =>
      inUse.some(({ reference }) => reference === old),
    );
    const live = deployed.find(
      ({ tag: own, pin, isPrivate = false }) =>
        own === tag &&
        !isPrivate &&
        isPinOf(tag, pin) &&
        hasDigest(pin.reference) &&
        !replaces.includes(pin.reference),
    )?.pin;
    const pin = live ?? known;
    pins.delete(tag); // Moves it to the end.
    if (pin) pins.set(tag, { ...pin, name: tag, replaces });
  }
  return pins;
}

/** A deployed service keeps its image until a pull has replaced that image. */
export function pinFor(tag: string, project?: ProjectImage, own?: Pin): Pin | undefined {
  const isKept = own && isPinOf(tag, own) && project?.replaces.includes(own.reference) !== true;
  return isKept ? own : project;
}

/** The store deletes unused images, and only the user moves its tags. So they are not recorded. */
export function pinsToRecord(pins: ReadonlyMap<string, ProjectImage>): readonly ProjectImage[] {
  return [...pins.values()]
    .filter(({ name }) => !hasDigest(name) && !isStoredImage(name))
    .slice(-MAX_PINS);
}

/** True if `compose pull` leaves a tag that is present. As in Compose, it always pulls `latest`. */
export function keepsPresent(tag: string, policy = ""): boolean {
  return ["missing", "if_not_present"].includes(policy) && splitReference(tag).tag !== "latest";
}

/** Every `up` counts as due for a periodic policy. */
export function pullsAlways(policy = ""): boolean {
  return /^(always|daily|weekly|every_)/.test(policy);
}
