import type { StoredImage, TaskSpec } from "../generated/types.ts";

/** Each skeind serves the image store to its engine on this loopback port. */
export const STORE_PORT = 2378;
/** Engines accept a registry on loopback without TLS or configuration. */
export const STORE_HOST = `127.0.0.1:${STORE_PORT}`;

/** Names the image that a client pulls or tags for a deployment. The node may remove it like one that it pulled itself. */
export const TASK_IMAGE_HEADER = "skein-task-image";

/** Engines limit a name to 255 characters, including its host. */
export const MAX_NAME_CHARS = 200;

// Source: OCI distribution specification, "Pulling manifests".
const NAME_PART = /^[a-z0-9]+(?:(?:\.|_{1,2}|-+)[a-z0-9]+)*$/;
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^sha256:[0-9a-f]{64}$/;

/** An image reference without its host. Absent parts are empty. */
export interface ImageReference {
  readonly name: string;
  readonly tag: string;
  readonly digest: string;
}

export function isImageName(name: string): boolean {
  return name.length <= MAX_NAME_CHARS && name.split("/").every((part) => NAME_PART.test(part));
}

export function isTag(tag: string): boolean {
  return TAG.test(tag);
}

export function isDigest(digest: string): boolean {
  return DIGEST.test(digest);
}

/** Returns the first 12 digits if `image` is an engine's ID of an image, or the start of one. */
export function shortImageId(image: string): string | undefined {
  return /^(?:sha256:)?([0-9a-f]{12})[0-9a-f]{0,52}$/.exec(image)?.[1];
}

export function isStoredImage(image: string): boolean {
  return image.startsWith(`${STORE_HOST}/`);
}

export const DEFAULT_REGISTRY = "docker.io";

/** Source: distribution/reference, splitDockerDomain. */
export function registryOf(image: string): string {
  const [first = "", ...rest] = image.split("/");
  return rest.length > 0 && /[.:A-Z]|^localhost$/.test(first) ? first : DEFAULT_REGISTRY;
}

/** Splits `[HOST/]NAME[:TAG][@DIGEST]` and drops the host. It does not validate the parts. */
export function splitReference(image: string): ImageReference {
  const [tagged = "", ...digest] = image.split("@");
  const parts = tagged.split("/");
  const hasHost = parts.length > 1 && /[.:]|^localhost$/.test(parts[0] ?? "");
  const [name = "", ...tag] = parts
    .slice(hasHost ? 1 : 0)
    .join("/")
    .split(":");
  return { name, tag: tag.join(":"), digest: digest.join("@") };
}

/** Returns the reference by which services use an image of the store. */
export function storeReference({ name, tag, digest }: ImageReference): string {
  return `${STORE_HOST}/${name}${tag === "" ? "" : `:${tag}`}${digest === "" ? "" : `@${digest}`}`;
}

/** The key of an image in the catalog. */
export function imageKey({ name, digest }: Pick<StoredImage, "name" | "digest">): string {
  return `${name}@${digest}`;
}

/** Returns undefined unless the task's image is in the store. */
export function imageKeyOf(spec: TaskSpec | undefined): string | undefined {
  const image = spec?.container?.image ?? "";
  return isStoredImage(image) ? imageKey(splitReference(image)) : undefined;
}

/** True if `reference` names the image: by its digest if it has one, otherwise by its tag. */
export function refersTo({ name, tag, digest }: ImageReference, image: StoredImage): boolean {
  if (name !== image.name) return false;
  return digest === "" ? image.tags.includes(tag === "" ? "latest" : tag) : digest === image.digest;
}
