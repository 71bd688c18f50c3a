import { NodeRole, type Node, type StoredImage } from "../generated/types.ts";
import { isDown } from "../node/condition.ts";
import { displayName } from "../node/node-name.ts";
import { listNames } from "../../base/text.ts";

export interface Availability {
  /** False if no node can pull the image now. */
  readonly isAvailable: boolean;
  readonly sentence: string;
}

/** Returns the holders that are still managers. */
export function holdersOf(
  { holderIds }: StoredImage,
  nodeOf: (id: string) => Node | undefined,
): readonly Node[] {
  return holderIds
    .flatMap((id) => nodeOf(id) ?? [])
    .filter(({ role }) => role === NodeRole.MANAGER);
}

/** Describes from where the nodes can pull a stored image. */
export function availabilityOf(
  image: StoredImage,
  nodeOf: (id: string) => Node | undefined,
): Availability {
  const holders = holdersOf(image, nodeOf);
  const names = listNames(holders.map(displayName).sort());
  const subject = `Image ${image.name}`;
  if (holders.some((node) => !isDown(node)))
    return { isAvailable: true, sentence: `${subject} is stored on ${names}.` };
  const problem =
    holders.length === 0
      ? "is on no manager"
      : `is stored only on ${names}, which ${holders.length === 1 ? "is" : "are"} down`;
  return {
    isAvailable: false,
    sentence: `${subject} ${problem}, so tasks start only on nodes that already have it. Push it again with "skein up" or "skein image push".`,
  };
}
