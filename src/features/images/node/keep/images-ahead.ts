import { backoffMs } from "../../../../base/backoff.ts";
import { messageOf } from "../../../../base/errors.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import type { MissingImages, ServiceImage } from "../../../../model/generated/types.ts";
import type { Context } from "../../../../system/context.ts";
import type { ImagePulls } from "../../../../worker/engine/create/image-pulls.ts";
import { pullOrCopy, pullUnlessSilent } from "../../../../worker/engine/create/kept-copies.ts";
import { isTemporary } from "../../../../worker/engine/engine.ts";

/** Bounds the time for which a pruned image is missing. */
const POLL_MS = 10_000;
/** Applies while the node needs no image ahead. */
const IDLE_POLL_MS = 30_000;
const RETRY = { firstMs: POLL_MS, maxMs: 60_000 };

interface AheadDeps extends Pick<Context, "clock" | "log"> {
  readonly pulls: ImagePulls;
  readonly sync: (
    errors: MissingImages["errors"],
    signal: AbortSignal,
  ) => Promise<readonly ServiceImage[]>;
}

interface Failure {
  readonly wanted: ServiceImage;
  readonly error: string;
  readonly count: number;
  readonly retryAtMs: number;
}

/** Keeps in this node's engine the images of its standby copies, and of the entry jobs that it may run. */
export class ImagesAhead {
  readonly #deps: AheadDeps;
  #wanted: readonly ServiceImage[] = [];
  #failures: readonly Failure[] = [];

  constructor(deps: AheadDeps) {
    this.#deps = deps;
  }

  /** Returns the kept copy of one of these images, or "". */
  copyOf({ serviceId, image }: ServiceImage): string {
    const fits = (each: ServiceImage): boolean =>
      each.image === image && [each.serviceId, ""].includes(serviceId);
    return this.#wanted.find(fits)?.copy ?? "";
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    await clock.sleep(POLL_MS, signal);
    while (!signal.aborted) {
      const before = this.#failures.length;
      await this.#pass(signal).catch((error: unknown) =>
        log.debug("cannot check the images ahead of need", { reason: messageOf(error) }),
      );
      // A reported failure blocks failovers, so its end is reported at once.
      if (this.#failures.length < before) continue;
      await clock.sleep(this.#wanted.length > 0 ? POLL_MS : IDLE_POLL_MS, signal);
    }
  }

  async #pass(signal: AbortSignal): Promise<void> {
    // A first failure may only precede the copy.
    const lasting = this.#failures.filter(({ count }) => count > 1);
    const errors = Object.fromEntries(lasting.map(({ wanted, error }) => [wanted.image, error]));
    this.#wanted = await this.#deps.sync(errors, signal);
    const failures: Failure[] = [];
    for (const wanted of this.#wanted) {
      const failure = await this.#provide(wanted, signal);
      if (failure) failures.push(failure);
    }
    this.#failures = failures;
  }

  async #provide(wanted: ServiceImage, signal: AbortSignal): Promise<Failure | undefined> {
    const { pulls, clock, log } = this.#deps;
    const { image, registryAuth, copy } = wanted;
    for (const each of [image, copy])
      if (each && (await pulls.localId(each, signal))) return undefined;
    const last = this.#failures.find((each) => deepEqual(each.wanted, wanted));
    if (last && clock.monotonicMs() < last.retryAtMs) return last;
    const pull = (outer: AbortSignal): Promise<void> =>
      pullUnlessSilent(pulls, image, (inner) => pulls.pull(image, registryAuth, inner), outer);
    try {
      log.info("pulled an image ahead of need", {
        image: await pullOrCopy(pulls, wanted, pull, signal),
      });
      return undefined;
    } catch (cause) {
      if (signal.aborted || isTemporary(cause)) throw cause;
      const [error, count] = [messageOf(cause), (last?.count ?? 0) + 1];
      if (count === 2) log.warn("cannot pull an image ahead of need", { image, reason: error });
      return { wanted, error, count, retryAtMs: clock.monotonicMs() + backoffMs(RETRY, count) };
    }
  }
}
