import {
  makeStoredImage,
  type ImageSummary,
  type StoredImage,
} from "../../../model/generated/types.ts";
import { storeReference } from "../../../model/images/reference.ts";
import { NO_TIME, time } from "../../../api/json/time-json.ts";
import type { PushedImage as PushResult } from "../../../api/node-control.ts";
import type { Image, ImageContents, PushedImage } from "../../../model/images/image-types.ts";

export function imageJson(
  { image = makeStoredImage(), services, holders }: ImageSummary,
  managerCount: number,
): Image {
  return {
    ...contentsJson(image),
    PushedAt: String(time.write(image.pushedAt ?? NO_TIME)),
    Services: services,
    Holders: holders,
    ManagerCount: managerCount,
  };
}

export function pushedJson({ image, sentBytes }: PushResult): PushedImage {
  return { ...contentsJson(image), SentBytes: sentBytes };
}

function contentsJson({ name, tags, digest, blobs, platforms }: StoredImage): ImageContents {
  return {
    Reference: storeReference({ name, tag: tags.at(-1) ?? "", digest }),
    Name: name,
    Tags: tags,
    Digest: digest,
    Size: blobs.reduce((sum, { size }) => sum + size, 0),
    Platforms: platforms.map(({ os, architecture }) => `${os}/${architecture}`),
  };
}
