import { OperationalError } from "../../src/base/errors.ts";
import type { BlobFiles } from "../../src/system/storage/blob-files.ts";

/** The blobs of a released caller's own directory. */
export const NO_BLOBS: BlobFiles = {
  list: () => Promise.resolve([]),
  sizeOf: () => Promise.resolve(undefined),
  read: refuseBlobs,
  canSpare: async () => false,
  isShortOfSpace: async () => false,
  create: refuseBlobs,
  remove: () => Promise.resolve(),
};

function refuseBlobs(): never {
  throw new OperationalError("unimplemented", "This manager's directory cannot store images");
}
