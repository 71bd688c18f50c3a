import { errorCodeOf } from "../../../base/errors.ts";
import type { Task } from "../../../model/generated/types.ts";
import { imageKeyOf } from "../../../model/images/reference.ts";
import {
  keysOfEngineImage,
  unusedReferences,
  type EngineImage,
} from "../../../model/images/retention.ts";
import type { DockerHttp } from "../../../worker/engine/docker/docker-http.ts";

export interface PruneDeps {
  readonly http: DockerHttp;
  /** Returns those of the keys that the catalog has. */
  readonly known: (keys: readonly string[], signal: AbortSignal) => Promise<readonly string[]>;
  readonly tasks: () => readonly Task[];
  /** True during a pull or push, whose image may not be in the catalog yet. */
  readonly isBusy: () => boolean;
}

/**
 * Removes the images from this node's engine that the store has deleted. Returns true if the engine
 * had any image of the store.
 */
export async function pruneEngine(
  { http, known, tasks, isBusy }: PruneDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const listing = await http.call({ path: "/images/json" }, signal);
  const images = listing
    .items()
    .map((each): EngineImage => ({
      tags: each
        .at("RepoTags")
        .items()
        .map((item) => item.text()),
      digests: each
        .at("RepoDigests")
        .items()
        .map((item) => item.text()),
    }))
    .filter((image) => unusedReferences(image, new Set()).length > 0);
  if (images.length === 0) return false;
  const keys = await known(images.flatMap(keysOfEngineImage), signal);
  const needed = new Set([...keys, ...tasks().flatMap(({ spec }) => imageKeyOf(spec) ?? [])]);
  const failures: unknown[] = [];
  for (const reference of images.flatMap((image) => unusedReferences(image, needed))) {
    if (isBusy() || signal.aborted) break;
    const request = { method: "DELETE", path: `/images/${reference}` } as const;
    await http.call(request, signal).catch((error: unknown) => {
      // The reference went with another one, or a container still has the image.
      if (!["notFound", "alreadyExists"].includes(errorCodeOf(error))) failures.push(error);
    });
  }
  if (failures.length > 0) throw failures[0];
  return true;
}
