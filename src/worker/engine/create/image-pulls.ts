import { OperationalError, errorCodeOf, messageOf, ignoreNotFound } from "../../../base/errors.ts";
import type { ImagePull, Task, ServiceImage } from "../../../model/generated/types.ts";
import { pullIdOf } from "../../../model/labels/early-pull.ts";
import type { Clock } from "../../../system/clock.ts";
import { childController, unlessAborted } from "../../../system/async/deadline.ts";
import { retry } from "../../../system/async/retry.ts";
import { pathOf, type DockerHttp } from "../docker/docker-http.ts";
import { isTemporary } from "../engine.ts";
import { isStoredImage } from "../../../model/images/reference.ts";
import type { Cleanup } from "../disks/cleanup.ts";

/**
 * Delays between pull attempts. After the last attempt the task fails and its restart policy
 * applies.
 */
const RETRIES_MS = [250, 500, 1000];
/** Delays between rounds of such attempts for an early pull, for which no task is down. */
const EARLY_RETRIES_MS = [2000, 4000, 8000, 16_000];
/** How long tasks rely on an early pull. Later ones ask the registry, because a tag may move. */
const EARLY_VALID_MS = 600_000;
/** A local image is used if the registry has not answered for this long. */
const SILENCE_MS = 10_000;
/** Longer delays after HTTP 429, because early retries prolong the rate limit. */
const RATE_LIMIT_RETRIES_MS = [1000, 2000, 4000, 8000, 16_000, 32_000];
/**
 * The containerd image store omits a registry's error code and reports only its message. No pattern
 * may match an image name, such as `app:429` or `envoyproxy/ratelimit`.
 */
const RATE_LIMITED = /too ?many ?requests|rate limit|(rate|quota) exceeded|(^|[ (])429\b/i;
/** Excludes "pull access denied", which Docker Hub also sends for an image that does not exist. */
const NEEDS_LOGIN =
  /(^|[ (])unauthorized\b|no basic auth credentials|authentication required|(incorrect|invalid) username/i;
/** HTTP 403, as for an expired token. Excludes Docker Hub's text for an image that does not exist. */
const FORBIDDEN =
  /(^|[ (])(403|forbidden)([ :)]|$)|(^|: )denied(: (?!requested access to the resource is denied)|$)/i;
const SERVER_ERROR = /(^|[ (])5\d\d |service unavailable|bad gateway/i;
const MAY_BE_MISSING =
  /not found|unknown|does not exist|requested access to the resource is denied/i;
/** Marks a registry's error. The engine responds with the same HTTP status, such as 503. */
const FROM_REGISTRY = "error from registry: ";
/** Engine messages for registry failures that are worth retrying. */
const TRANSIENT_FAILURE =
  /connection re(fused|set)|i\/o timeout|TLS handshake timeout|Client\.Timeout|deadline exceeded|temporary failure|unexpected EOF|: EOF|(^|[ (])50[0234] |service unavailable|bad gateway/i;
/**
 * A pull is restarted after this long without progress. The time doubles with each restart, because
 * some engines report nothing while they unpack a layer.
 */
const STALL_MS = 60_000;
const SHORT_ID = /^(?:sha256:)?([0-9a-f]{12,})$/;

/** This node's way to the cluster's image store. */
export interface ImageStoreAccess {
  /** Serves the store to the engine while `pull` runs, and passes it the credentials. */
  withAccess(pull: (registryAuth: string) => Promise<void>): Promise<void>;
  readonly copies?: KeptCopies;
}

/** Both return the reference of the cluster's copy of a registry's image, or "". */
export interface KeptCopies {
  /** Covers only the images that this node holds ahead of need. */
  readonly known: (wanted: ServiceImage) => string;
  /** Asks the managers, and never rejects. */
  readonly find: (wanted: ServiceImage, signal: AbortSignal) => Promise<string>;
}

/**
 * Shares one pull among all tasks that need the same image. The pull is cancelled when its last
 * caller aborts.
 */
export class ImagePulls {
  /** Expiry of each finished early pull, by its id. */
  readonly #earlyUntilMs = new Map<string, number>();
  readonly #pulledTaskIds = new Set<string>();
  readonly #http: DockerHttp;
  readonly clock: Clock;
  readonly #store: ImageStoreAccess | undefined;
  readonly #cleanup: Cleanup | undefined;
  readonly #inFlight = new Map<string, Pull>();
  /** Time of the latest progress of each image's current pull. */
  readonly #progressMs = new Map<string, number>();
  /** Counts the progress of all pulls, because a layer may be queued behind another image's. */
  #progressCount = 0;

  constructor(http: DockerHttp, clock: Clock, store?: ImageStoreAccess, cleanup?: Cleanup) {
    this.#cleanup = cleanup;
    this.#store = store;
    this.#http = http;
    this.clock = clock;
  }

  get copies(): KeptCopies | undefined {
    return this.#store?.copies;
  }

  /** Returns the time since the pull's latest progress: infinite until the registry has answered. */
  silenceMs(image: string): number {
    return this.clock.monotonicMs() - (this.#progressMs.get(image) ?? -Infinity);
  }

  /** Records that the task has pulled its image, so that a retry does not ask the registry again. */
  markPulled(taskId: string): void {
    this.#pulledTaskIds.add(taskId);
  }

  hasPulled({ id, serviceId, specVersion }: Task): boolean {
    const untilMs = this.#earlyUntilMs.get(pullIdOf(serviceId, specVersion)) ?? -Infinity;
    return this.#pulledTaskIds.has(id) || this.clock.monotonicMs() < untilMs;
  }

  forget(taskId: string): void {
    this.#pulledTaskIds.delete(taskId);
  }

  /** Returns undefined if the engine does not have the image. */
  async localId(image: string, signal: AbortSignal): Promise<string | undefined> {
    const path = `/images/${encodeURIComponent(image)}/json`;
    return (await this.#http.call({ path }, signal).catch(ignoreNotFound))?.at("Id").text();
  }

  /** True if `image` always names the same content. Only a short id needs a request. */
  async isPinned(image: string, signal: AbortSignal): Promise<boolean> {
    if (isImmutable(image)) return true;
    return SHORT_ID.test(image) && isImmutable(image, await this.localId(image, signal));
  }

  /** Throws the registry's or the engine's error if the image cannot be pulled. */
  async pull(image: string, registryAuth: string, signal: AbortSignal): Promise<void> {
    await this.#share(image, registryAuth, signal, "none");
  }

  /**
   * Like `pull`, but if the engine has the image and an attempt fails or gets no answer, returns the
   * error text.
   */
  async refresh(
    image: string,
    registryAuth: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const { controller, release } = childController(signal);
    const giveUpIfSilent = async (): Promise<void> => {
      const id = await this.localId(image, controller.signal).catch(() => undefined);
      if (id !== undefined && !this.#progressMs.has(image)) controller.abort();
    };
    const cancel = this.clock.after(SILENCE_MS, () => void giveUpIfSilent());
    try {
      return await this.#share(image, registryAuth, controller.signal, "localImage");
    } catch (error) {
      if (signal.aborted || !controller.signal.aborted) throw error;
      return "the registry does not answer";
    } finally {
      cancel();
      release();
    }
  }

  /** Like `refresh`, but outlasts a registry's restart, and counts for the tasks of that spec. */
  async refreshEarly({ id, image, registryAuth }: ImagePull, signal: AbortSignal): Promise<void> {
    const clock = this.clock;
    const backoff = (error: unknown, failureCount: number): number | undefined =>
      retriesAfter(error) === RETRIES_MS ? EARLY_RETRIES_MS[failureCount - 1] : undefined;
    await retry({ clock, signal, backoff }, () => this.refresh(image, registryAuth, signal));
    const nowMs = clock.monotonicMs();
    for (const [key, untilMs] of this.#earlyUntilMs)
      if (untilMs <= nowMs) this.#earlyUntilMs.delete(key);
    this.#earlyUntilMs.set(id, nowMs + EARLY_VALID_MS);
  }

  async #share(
    image: string,
    registryAuth: string,
    signal: AbortSignal,
    fallback: Fallback,
  ): Promise<string | undefined> {
    // Pulls with different credentials are not shared, because one of them may be refused.
    const key = `${image} ${registryAuth} ${fallback}`;
    let pull = this.#inFlight.get(key);
    if (pull === undefined) {
      pull = this.#begin(image, registryAuth, fallback);
      this.#inFlight.set(key, pull);
      const forget = (): void => {
        if (this.#inFlight.get(key) === pull) this.#inFlight.delete(key);
      };
      pull.done.then(forget, forget);
    }
    pull.waiting++;
    try {
      return await unlessAborted(pull.done, signal);
    } finally {
      pull.waiting--;
      if (pull.waiting === 0) {
        this.#inFlight.delete(key);
        pull.controller.abort(
          new OperationalError("cancelled", `The pull of "${image}" was cancelled`),
        );
      }
    }
  }

  /** Retries with backoff while the registry is overloaded or rate limiting. */
  #begin(image: string, registryAuth: string, fallback: Fallback): Pull {
    const controller = new AbortController();
    const { signal } = controller;
    const backoff = (error: unknown, failureCount: number): number | undefined =>
      retriesAfter(error)[failureCount - 1];
    const done = retry({ clock: this.clock, signal, backoff }, async () => {
      try {
        const pull = (auth: string): Promise<void> => this.#pullPastStalls(image, auth, signal);
        const store = isStoredImage(image) ? this.#store : undefined;
        const run = (): Promise<void> => (store ? store.withAccess(pull) : pull(registryAuth));
        await (this.#cleanup?.recordPull(image, run, signal) ?? run());
        return undefined;
      } catch (error) {
        if (fallback === "none" || (await this.localId(image, signal)) === undefined) throw error;
        return messageOf(error);
      }
    });
    return { controller, waiting: 0, done };
  }

  /** The engine never gives up on a silent connection, which also blocks one of its few downloads. */
  async #pullPastStalls(image: string, registryAuth: string, signal: AbortSignal): Promise<void> {
    for (let stallMs = STALL_MS; ; stallMs *= 2) {
      const { controller, release } = childController(signal);
      let lastCount = this.#progressCount;
      const check = (): void => {
        if (lastCount === this.#progressCount) controller.abort();
        else cancelCheck = this.clock.after(stallMs, check);
        lastCount = this.#progressCount;
      };
      let cancelCheck = this.clock.after(stallMs, check);
      try {
        await this.#pullOnce(image, registryAuth, controller.signal);
        return;
      } catch (error) {
        if (signal.aborted || !controller.signal.aborted) throw error;
      } finally {
        this.#progressMs.delete(image);
        cancelCheck();
        release();
      }
    }
  }

  async #pullOnce(image: string, registryAuth: string, signal: AbortSignal): Promise<void> {
    const path = pathOf("/images/create", referenceQuery(image));
    const headers = authHeaders(registryAuth);
    const progress = await this.#http
      .stream({ method: "POST", path, headers }, signal)
      .catch((error: unknown) => {
        // A temporary error is retried without limit, which is right only for an engine that is down.
        if (!isTemporary(error) || !messageOf(error).includes(FROM_REGISTRY)) throw error;
        throw new OperationalError("notFound", messageOf(error), { cause: error });
      });
    // The containerd image store repeats a layer's line, also without progress.
    const layers = new Map<string, string>();
    for await (const line of progress) {
      const layer = line.at("id").text();
      const state = `${line.at("status").text()} ${line.at("progressDetail").at("current").number()}`;
      if (layers.get(layer) !== state) {
        this.#progressCount++;
        this.#progressMs.set(image, this.clock.monotonicMs());
      }
      layers.set(layer, state);
      // The HTTP status is sent before the pull ends, so failures arrive in the body. Newer engines
      // send only `errorDetail`; older ones also send `error`.
      const error = line.at("errorDetail").at("message").text() || line.at("error").text();
      if (error !== "") throw new OperationalError("notFound", error);
    }
  }
}

function retriesAfter(error: unknown): readonly number[] {
  const reason = messageOf(error);
  if (errorCodeOf(error) === "resourceExhausted" || RATE_LIMITED.test(reason))
    return RATE_LIMIT_RETRIES_MS;
  return TRANSIENT_FAILURE.test(reason) ? RETRIES_MS : [];
}

type Fallback = "none" | "localImage";

interface Pull {
  readonly controller: AbortController;
  readonly done: Promise<string | undefined>;
  waiting: number;
}

/** Clients omit the base64 padding, but the engine ignores unpadded credentials. */
export function authHeaders(base64: string): Readonly<Record<string, string>> {
  if (base64 === "") return {};
  return { "x-registry-auth": base64.padEnd(Math.ceil(base64.length / 4) * 4, "=") };
}

/** Returns true if `image` is a digest reference or an image id, which may abbreviate `localId`. */
export function isImmutable(image: string, localId = ""): boolean {
  const prefix = SHORT_ID.exec(image)?.[1];
  if (prefix !== undefined && localId.startsWith(`sha256:${prefix}`)) return true;
  return image.includes("@") || /^(sha256:)?[0-9a-f]{64}$/.test(image);
}

/** Defaults to `latest`: without a tag the engine would pull all tags. */
export function referenceQuery(image: string): { fromImage: string; tag?: string } {
  if (image.includes("@")) return { fromImage: image };
  const nameStart = image.lastIndexOf("/") + 1;
  const colon = image.indexOf(":", nameStart);
  if (colon < 0) return { fromImage: image, tag: "latest" };
  return { fromImage: image.slice(0, colon), tag: image.slice(colon + 1) };
}

/**
 * Omits the engine's "No such image" if the registry refused or failed the request, because the
 * image may exist. Otherwise the text begins like Docker's, which clients match.
 */
export function describePullFailure(image: string, reason: string, createError: unknown): string {
  const failure = `Cannot pull ${image}: ${reason.replace(/\.$/, "")}`;
  if (isStoredImage(image)) return failure;
  const login = "then update the service with --with-registry-auth";
  if (RATE_LIMITED.test(reason))
    return `${failure}. Wait for the registry's limit to reset, or log in, ${login}`;
  if (NEEDS_LOGIN.test(reason) || FORBIDDEN.test(reason)) return `${failure}. Log in, ${login}`;
  if (SERVER_ERROR.test(reason)) return failure;
  if (reason.includes(FROM_REGISTRY) && !MAY_BE_MISSING.test(reason)) return failure;
  return `${messageOf(createError)} (it could not be pulled: ${reason})`;
}
