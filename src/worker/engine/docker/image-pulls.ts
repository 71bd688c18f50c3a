import { OperationalError, messageOf } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import { unlessAborted } from "../../../system/async/deadline.ts";
import { retry } from "../../../system/async/retry.ts";
import { pathOf, type DockerHttp } from "./docker-http.ts";

/** Waits between the attempts of one pull. After the last the task fails, and its restart policy rules. */
const RETRIES_MS = [250, 500, 1000];
/** The same after a registry's rate limit (429), which sooner attempts only prolong. */
const RATE_LIMIT_RETRIES_MS = [1000, 2000, 4000, 8000, 16_000, 32_000];
const RATE_LIMITED = /too ?many ?requests|\b429\b/i;
/** What engines say of a registry that may answer better the next time. */
const TRANSIENT_FAILURE =
  /connection re(fused|set)|i\/o timeout|TLS handshake timeout|deadline exceeded|temporary failure|unexpected EOF|: EOF|50[0234] |service unavailable|bad gateway/i;

/**
 * Pulls images, each one once however many tasks wait for it. A pull goes on while anybody waits
 * for it, and ends with the last who gave up.
 */
export class ImagePulls {
  readonly #http: DockerHttp;
  readonly #clock: Clock;
  readonly #inFlight = new Map<string, Pull>();

  constructor(http: DockerHttp, clock: Clock) {
    this.#http = http;
    this.#clock = clock;
  }

  /** Throws the registry's or the engine's error if the image cannot be pulled. */
  async pull(
    image: string,
    registryAuth: string,
    attempts: Attempts,
    signal: AbortSignal,
  ): Promise<void> {
    // Two tasks with different credentials are two pulls: one of them may be refused.
    const key = `${image} ${registryAuth} ${attempts}`;
    let pull = this.#inFlight.get(key);
    if (pull === undefined) {
      pull = this.#begin(image, registryAuth, attempts);
      this.#inFlight.set(key, pull);
      const forget = (): void => {
        if (this.#inFlight.get(key) === pull) this.#inFlight.delete(key);
      };
      pull.done.then(forget, forget);
    }
    pull.waiting++;
    try {
      await unlessAborted(pull.done, signal);
    } finally {
      pull.waiting--;
      if (pull.waiting === 0) {
        this.#inFlight.delete(key);
        pull.controller.abort(
          new OperationalError("cancelled", `Nobody waits for "${image}" any more`),
        );
      }
    }
  }

  #begin(image: string, registryAuth: string, attempts: Attempts): Pull {
    const controller = new AbortController();
    const { signal } = controller;
    const done =
      attempts === "once"
        ? this.#pullOnce(image, registryAuth, signal)
        : this.#pullWithRetries(image, registryAuth, signal);
    return { controller, waiting: 0, done };
  }

  /** Retries while the registry is overloaded or limits its clients, with growing pauses. */
  async #pullWithRetries(image: string, registryAuth: string, signal: AbortSignal): Promise<void> {
    const backoff = (error: unknown, failureCount: number): number | undefined =>
      retriesAfter(messageOf(error))[failureCount - 1];
    await retry({ clock: this.#clock, signal, backoff }, () =>
      this.#pullOnce(image, registryAuth, signal),
    );
  }

  async #pullOnce(image: string, registryAuth: string, signal: AbortSignal): Promise<void> {
    const path = pathOf("/images/create", referenceQuery(image));
    const headers = registryAuth === "" ? {} : { "x-registry-auth": padded(registryAuth) };
    const progress = await this.#http.stream({ method: "POST", path, headers }, signal);
    for await (const line of progress) {
      // The status was sent before the work was done: a failure is one of the lines.
      // Newer engines send `errorDetail` alone, older ones both.
      const error = line.at("errorDetail").at("message").text() || line.at("error").text();
      if (error !== "") throw new OperationalError("notFound", error);
    }
  }
}

function retriesAfter(reason: string): readonly number[] {
  if (RATE_LIMITED.test(reason)) return RATE_LIMIT_RETRIES_MS;
  return TRANSIENT_FAILURE.test(reason) ? RETRIES_MS : [];
}

/** Whether a registry that fails is asked again. */
export type Attempts = "once" | "patiently";

interface Pull {
  readonly controller: AbortController;
  readonly done: Promise<void>;
  waiting: number;
}

/** Engines pass over credentials without their padding, and clients leave it out. */
function padded(base64: string): string {
  return base64.padEnd(Math.ceil(base64.length / 4) * 4, "=");
}

/** Whether `image` names one content for ever: by a digest, or by the id of a local image. */
export function isImmutable(image: string): boolean {
  return image.includes("@") || /^(sha256:)?[0-9a-f]{64}$/.test(image);
}

/** Without a tag the engine would pull every tag there is. */
export function referenceQuery(image: string): { fromImage: string; tag?: string } {
  if (image.includes("@")) return { fromImage: image };
  const nameStart = image.lastIndexOf("/") + 1;
  const colon = image.indexOf(":", nameStart);
  if (colon < 0) return { fromImage: image, tag: "latest" };
  return { fromImage: image.slice(0, colon), tag: image.slice(colon + 1) };
}
