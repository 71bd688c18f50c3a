/** The JSON of `/skein/images`, for the daemon and the client. */
export interface ImageContents {
  /** Names the image in a service's spec. */
  readonly Reference: string;
  readonly Name: string;
  readonly Tags: readonly string[];
  readonly Digest: string;
  /** Compressed, in bytes. */
  readonly Size: number;
  /** Such as `linux/amd64`. */
  readonly Platforms: readonly string[];
}

export interface Image extends ImageContents {
  readonly PushedAt: string;
  readonly Services: readonly string[];
  /** Hostnames of the managers that have the image. */
  readonly Holders: readonly string[];
  readonly ManagerCount: number;
}

export interface PushedImage extends ImageContents {
  readonly SentBytes: number;
}

export interface PushProgress {
  readonly Step: "upload" | "replicate";
  readonly Bytes: number;
  readonly TotalBytes?: number | undefined;
}

/** One line of the response to a push. The last one is `Pushed` or `Error`. */
export interface PushLine {
  readonly Progress?: PushProgress;
  readonly Pushed?: PushedImage;
  readonly Error?: string;
}

export const KEPT_IMAGES_PATH = "/skein/kept-images";

export interface KeptImageJson extends Pick<
  Image,
  "Reference" | "Services" | "Holders" | "ManagerCount"
> {
  readonly Platform: string;
  /** On each holder, in bytes. */
  readonly Size: number;
  /** Why there is no copy. Empty also during the first attempt. */
  readonly Problem: string;
}

export const CHECK_TAG_PATH = "/skein/check-tag";

export interface TagCheckJson {
  readonly Digest: string;
  readonly Moved: boolean;
}
