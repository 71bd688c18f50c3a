import {
  makeStoredImage,
  type ImageSummary,
  type StoredImage,
} from "../../model/generated/types.ts";
import { storeReference } from "../model/reference.ts";
import { NO_TIME, time } from "../../api/json/time-json.ts";
import type { PushedImage } from "../../api/node-control.ts";

/** One line of the response to a push. The last one is `Pushed` or `Error`. */
export type PushLine = Readonly<Partial<Record<"Progress" | "Pushed" | "Error", unknown>>>;

export function imageJson(
  { image = makeStoredImage(), services, holders }: ImageSummary,
  managerCount: number,
): object {
  return {
    ...contentsJson(image),
    PushedAt: time.write(image.pushedAt ?? NO_TIME),
    Services: services,
    Holders: holders,
    ManagerCount: managerCount,
  };
}

export function pushedJson({ image, sentBytes }: PushedImage): object {
  return { ...contentsJson(image), SentBytes: sentBytes };
}

function contentsJson({ name, tags, digest, blobs, platforms }: StoredImage): object {
  return {
    Reference: storeReference({ name, tag: tags.at(-1) ?? "", digest }),
    Name: name,
    Tags: tags,
    Digest: digest,
    Size: blobs.reduce((sum, { size }) => sum + size, 0),
    Platforms: platforms.map(({ os, architecture }) => `${os}/${architecture}`),
  };
}
