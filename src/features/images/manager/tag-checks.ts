import { messageOf } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  TAG_CHECKS,
  TAG_CHECK_TIMES,
  tagCheckTimes,
  tagFindings,
} from "../../../manager/replicated-store/records/tag-checks.ts";
import type { Store, WriteTx } from "../../../manager/store/store.ts";
import { invalid, precondition, unimplemented } from "../../../manager/validation/refuse.ts";
import { makeTagCheck, type Service, type TagCheck } from "../../../model/generated/types.ts";
import { loginOf, sourceOf } from "../../../model/images/kept.ts";
import { registryOf } from "../../../model/images/reference.ts";
import {
  checkKeyOf,
  hasNews,
  isCheckDue,
  isPinnedTag,
  platformsFor,
  servicesToCheck,
} from "../../../model/images/tag-checks.ts";
import { reportsRateLimit } from "../../../model/status/stored-texts.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Context } from "../../../system/context.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { KeptImagesService } from "../../../wire/generated/services.ts";
import { storable } from "./kept-calls.ts";

/** No event reports that a day has passed. */
const POLL_MS = 10_000;
/** Limits how long a slow registry delays the other checks. */
const TIMEOUT_MS = 30_000;

export interface TagQuery {
  readonly source: string;
  readonly registryAuth: string;
  readonly platforms: readonly string[];
  /** An earlier answer for the same source and platforms. */
  readonly known: TagAnswer | undefined;
}

export interface TagAnswer {
  readonly digest: string;
  readonly hasMoved: boolean;
}

/** Seam that asks a registry. */
export type CompareTag = (query: TagQuery, signal: AbortSignal) => Promise<TagAnswer>;

export interface TagCheckDeps extends Pick<Context, "clock"> {
  readonly store: Pick<Store, "view" | "update">;
  /** Absent if the engine has no images. */
  readonly compareTag?: CompareTag | undefined;
}

/** Lets `up --pull always` keep a pin if only the images of other platforms have changed. */
export function tagCheckCall(deps: TagCheckDeps): Route {
  return serve(KeptImagesService.CheckTag, async ({ source, registryAuth }, { signal }) => {
    if (!isPinnedTag(source)) invalid("Reference: give NAME:TAG@DIGEST");
    const users = deps.store.view((tx) =>
      tx.services.all().filter((each) => sourceOf(each) === source),
    );
    // Otherwise any viewer could make the leader contact a host of its choice.
    if (users.length === 0) precondition("Reference: no service uses this image");
    return checkTag(deps, { source, registryAuth, users }, makeTagCheck(), signal);
  });
}

/** Checks all tags once a day, during one term. */
export async function runTagChecks(deps: TagCheckDeps, signal: AbortSignal): Promise<void> {
  const { store, clock } = deps;
  for (;;) {
    await clock.sleep(POLL_MS, signal);
    if (signal.aborted) return;
    const services = store.view((tx) => servicesToCheck(tx.clusters.all()[0], tx.services.all()));
    if (isCheckDue(store.view(tagCheckTimes), services, clock.wallMs()))
      await checkAll(deps, Map.groupBy(services, checkKeyOf), signal);
  }
}

async function checkAll(
  deps: TagCheckDeps,
  uses: ReadonlyMap<string, readonly Service[]>,
  signal: AbortSignal,
): Promise<void> {
  const { store, clock } = deps;
  const nowMs = (): number => Math.floor(clock.wallMs());
  const putTimes = (tx: WriteTx, change: object): void =>
    TAG_CHECK_TIMES.put(tx, "", { ...tagCheckTimes(tx), ...change });
  // Store the time first, so that a new leader does not repeat the requests.
  await store.update((tx) => putTimes(tx, { checkedMs: nowMs() }));
  for (const key of store.view((tx) => TAG_CHECKS.keys(tx)))
    if (!uses.has(key)) await store.update((tx) => TAG_CHECKS.remove(tx, key));
  /** By registry. One that limits the rate gets no further request today. */
  const refusals = new Map<string, string>();
  for (const [key, users] of uses) {
    const [source = ""] = users.map(sourceOf);
    const use = { source, registryAuth: users.map(loginOf).find(Boolean) ?? "", users };
    const stored = store.view((tx) => TAG_CHECKS.get(tx, key)) ?? makeTagCheck();
    const failure = (error: string): TagCheck => {
      signal.throwIfAborted();
      if (reportsRateLimit(error)) refusals.set(registryOf(source), error);
      return { ...stored, error, failedMs: stored.failedMs || nowMs() };
    };
    const refusal = refusals.get(registryOf(source));
    const check = refusal
      ? failure(refusal)
      : await checkTag(deps, use, stored, signal).catch((error: unknown) =>
          failure(storable(messageOf(error))),
        );
    if (!deepEqual(check, stored)) await store.update((tx) => TAG_CHECKS.put(tx, key, check));
  }
  if (hasNews(store.view(tagFindings), nowMs()))
    await store.update((tx) => putTimes(tx, { newsMs: nowMs() }));
}

async function checkTag(
  {
    store,
    clock,
    compareTag = () => unimplemented("the leader's engine has no images"),
  }: TagCheckDeps,
  use: Pick<TagQuery, "source" | "registryAuth"> & { readonly users: readonly Service[] },
  stored: TagCheck,
  signal: AbortSignal,
): Promise<TagCheck> {
  const platforms = store.view((tx) => platformsFor(use.users, tx.nodes.all()));
  const known =
    stored.platforms === platforms
      ? { digest: stored.digest, hasMoved: stored.movedMs > 0 }
      : undefined;
  const { digest, hasMoved } = await withDeadline(clock, TIMEOUT_MS, signal, (deadline) =>
    compareTag({ ...use, platforms: platforms.split(","), known }, deadline),
  );
  const movedMs = hasMoved ? stored.movedMs || Math.floor(clock.wallMs()) : 0;
  return makeTagCheck({ digest, platforms, movedMs });
}
