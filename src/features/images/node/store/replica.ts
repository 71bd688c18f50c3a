import { backoffMs } from "../../../../base/backoff.ts";
import { OperationalError, errorCodeOf } from "../../../../base/errors.ts";
import {
  IMAGES,
  IMAGE_PUSHES,
  storedImages,
  replicatedImages,
} from "../../../../manager/images/image-records.ts";
import type { Store } from "../../../../manager/store/store.ts";
import type {
  BlobChunk,
  BlobRequest,
  ImageBlob,
  ReplicationProgress,
  StoredImage,
} from "../../../../model/generated/types.ts";
import { imageKey } from "../../../../model/images/reference.ts";
import { isWitness } from "../../../../model/node/witness.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { WaitGroup } from "../../../../system/async/wait-group.ts";
import { Wake } from "../../../../system/async/wake.ts";
import type { Context } from "../../../../system/context.ts";
import { serve, type Channel, type Dialer, type Route } from "../../../../system/rpc.ts";
import type { BlobFiles } from "../../../../system/storage/blob-files.ts";
import { BlobsService, ImagesService } from "../../../../wire/generated/services.ts";
import { BlobClient } from "./blob-client.ts";
import { LocalBlobs } from "./local-blobs.ts";
import { isExpired } from "../../../../model/images/retention.ts";
import { neededImages } from "../../../../manager/images/needed-images.ts";
import { keptCopies } from "../../../../manager/replicated-store/records/kept-images.ts";
import { copyCalls } from "./copy-calls.ts";
import { ImageKeeper, type Capture } from "../keep/keeper.ts";

const RETRY = { firstMs: 500, maxMs: 60_000 };
/** Finds files that were deleted or added by hand. */
const RESYNC_INTERVAL_MS = 600_000;
const PROGRESS_MS = 1000;
const LEADER_TIMEOUT_MS = 10_000;
/** Each image of a report is a write in one transaction. */
const KEYS_PER_REPORT = 8;

export interface ReplicaDeps extends Pick<Context, "clock" | "log"> {
  readonly nodeId: string;
  readonly store: Store;
  readonly files: BlobFiles;
  readonly dialer: Pick<Dialer, "certified">;
  /** `host:port` of the other managers. */
  readonly addresses: () => readonly string[];
  /** Absent if the engine has no images. */
  readonly captureImage?: Capture | undefined;
  readonly leader: () => Channel;
  /** Resolves once the store has every write that was committed before the call. */
  readonly barrier: (signal: AbortSignal) => Promise<void>;
}

/** A manager's part of the image store: serves its blobs, fetches missing ones and deletes unused ones. */
export class ImageReplica {
  readonly blobs: LocalBlobs;
  readonly routes: readonly Route[];
  readonly #deps: ReplicaDeps;
  /** Downloads outlive a push that has reached its majority elsewhere, but not the manager. */
  readonly #lifetime = new AbortController();
  readonly #fetches = new WaitGroup();

  constructor(deps: ReplicaDeps) {
    this.#deps = deps;
    this.blobs = new LocalBlobs(deps.files, deps.store);
    this.routes = [
      ...copyCalls(deps),
      serve(BlobsService.Stat, async ({ digest }) => {
        const size = await deps.files.sizeOf(digest);
        if (size === undefined) throw new OperationalError("notFound", `blob ${digest} not found`);
        return { digest, size };
      }),
      serve(BlobsService.Read, (request) => this.#read(request)),
      serve(BlobsService.Replicate, ({ id }, { signal }) => this.#replicate(id, signal)),
      serve(BlobsService.Needed, async ({ keys }, { signal }) => {
        await this.#barrier(signal);
        return { keys: deps.store.view((tx) => neededImages(tx, keys)) };
      }),
      serve(BlobsService.Known, async ({ keys }, { signal }) => {
        await this.#barrier(signal);
        const known = new Set(deps.store.view(replicatedImages).map(imageKey));
        const stored = keys.filter((key) => known.has(key));
        // Engines drop the images of old revisions, and pull them again for a rollback.
        return { keys: stored.filter((key) => !this.#isExpired(key)) };
      }),
    ];
  }

  /** Never fails, because no problem with images may stop the manager. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, log, captureImage } = this.#deps;
    const keeping = captureImage && this.keep(captureImage, signal);
    using _catalog = this.blobs.watch();
    const stop = (): void => this.#lifetime.abort(new OperationalError("unavailable", "Stopping"));
    signal.addEventListener("abort", stop, { once: true });
    let failureCount = 0;
    while (!signal.aborted) {
      let delayMs: number | undefined;
      try {
        delayMs = await this.#sync(signal);
        failureCount = 0;
      } catch (error) {
        delayMs = backoffMs(RETRY, ++failureCount);
        if (!signal.aborted)
          log.warn("cannot sync images, retrying", { error, retryInMs: delayMs });
      }
      await this.blobs.changed.wait(
        signal,
        delayMs === undefined ? undefined : { clock, ms: delayMs },
      );
    }
    stop();
    await this.#fetches.settled();
    await keeping;
  }

  /** Makes kept copies until `signal` aborts. */
  keep(capture: Capture, signal: AbortSignal): Promise<void> {
    return new ImageKeeper({ ...this.#deps, blobs: this.blobs, capture }).run(signal);
  }

  /** Returns the delay until the next pass, or undefined if the store is not in use. */
  async #sync(signal: AbortSignal): Promise<number | undefined> {
    const { store, files, nodeId } = this.#deps;
    const digests = await files.list();
    if (digests.length === 0 && store.view(replicatedImages).length === 0) return undefined;
    await this.#barrier(signal);
    if (await files.isShortOfSpace()) await this.#removeExpired(signal);
    await this.blobs.deleteUnused(digests);
    const images = store.view(replicatedImages);
    const present = new Set(await files.list());
    const isComplete = ({ blobs }: StoredImage): boolean =>
      blobs.every(({ digest }) => present.has(digest));
    const outdated = images.filter((each) => isComplete(each) !== each.holderIds.includes(nodeId));
    await this.#report("heldKeys", outdated.filter(isComplete), signal);
    await this.#report(
      "lostKeys",
      outdated.filter((each) => !isComplete(each)),
      signal,
    );
    const failures: unknown[] = [];
    for (const image of images.filter((each) => !isComplete(each))) {
      if (!(await this.#shouldFetch(image, present))) continue;
      try {
        await this.#fetch(image.blobs, () => undefined);
        await this.#report("heldKeys", [image], signal);
      } catch (error) {
        failures.push(error);
        // The next image would meet the same full disk.
        if (errorCodeOf(error) === "resourceExhausted" || signal.aborted) break;
      }
    }
    if (failures.length > 0) throw failures[0];
    return RESYNC_INTERVAL_MS;
  }

  /** The image may have been deleted during the pass. A kept copy leaves the last space to pushes. */
  async #shouldFetch(image: StoredImage, present: ReadonlySet<string>): Promise<boolean> {
    const { store, files, nodeId } = this.#deps;
    if (store.view((tx) => isWitness(tx.nodes.get(nodeId)))) return false;
    if (store.view((tx) => IMAGES.get(tx, imageKey(image)))) return true;
    if (!store.view(keptCopies).some(({ digest }) => digest === image.digest)) return false;
    const missing = image.blobs.filter(({ digest }) => !present.has(digest));
    return files.canSpare(missing.reduce((sum, { size }) => sum + size, 0));
  }

  /** Gives up the images that only old revisions have. The leader refuses one that is in use. */
  async #removeExpired(signal: AbortSignal): Promise<void> {
    const { store, clock, log, leader } = this.#deps;
    for (const key of store.view(storedImages).map(imageKey)) {
      if (!this.#isExpired(key)) continue;
      await withDeadline(clock, LEADER_TIMEOUT_MS, signal, async (inner) => {
        await leader().unary(ImagesService.Remove, { key }, { signal: inner });
        log.warn("disk is nearly full, deleted an old revision's image", { image: key });
      }).catch((error: unknown) => {
        if (!["notFound", "failedPrecondition"].includes(errorCodeOf(error))) throw error;
      });
    }
  }

  #isExpired(key: string): boolean {
    const { store, clock } = this.#deps;
    return store.view((tx) => isExpired(IMAGES.get(tx, key), clock.wallMs()));
  }

  async #report(
    field: "heldKeys" | "lostKeys",
    images: readonly StoredImage[],
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, leader } = this.#deps;
    for (let start = 0; start < images.length; start += KEYS_PER_REPORT) {
      const keys = images.slice(start, start + KEYS_PER_REPORT).map(imageKey);
      const holdings = { heldKeys: [], lostKeys: [], [field]: keys };
      await withDeadline(clock, LEADER_TIMEOUT_MS, signal, (inner) =>
        leader().unary(ImagesService.Report, holdings, { signal: inner }),
      );
    }
  }

  #fetch(blobs: readonly ImageBlob[], onBlob: (blob: ImageBlob) => void): Promise<void> {
    const { signal } = this.#lifetime;
    const client = new BlobClient(this.#deps);
    const fetchAll = async (): Promise<void> => {
      for (const blob of blobs) {
        signal.throwIfAborted();
        await this.blobs.fetch(blob, client, signal);
        onBlob(blob);
      }
    };
    const done = fetchAll().finally(() => client.close());
    this.#fetches.start(done.catch(() => undefined));
    return done;
  }

  /** After the barrier this manager's store has the push, so it deletes none of its blobs. */
  async *#replicate(id: string, signal: AbortSignal): AsyncGenerator<ReplicationProgress> {
    const { store, clock } = this.#deps;
    await this.#barrier(signal);
    const blobs = store.view((tx) => IMAGE_PUSHES.get(tx, id))?.image?.blobs;
    if (!blobs) throw new OperationalError("aborted", "The push has expired");
    const stored = new Set<ImageBlob>();
    const ended = new Wake();
    const state = { isEnded: false };
    const done = this.#fetch(blobs, (blob) => stored.add(blob));
    const onEnd = (): void => {
      state.isEnded = true;
      ended.set();
      this.blobs.changed.set(); // The push may have been aborted in the meantime.
    };
    done.then(onEnd, onEnd);
    const bytesOf = (blob: ImageBlob): number =>
      stored.has(blob) ? blob.size : this.blobs.downloadedBytes(blob.digest);
    while (!state.isEnded) {
      await ended.wait(signal, { clock, ms: PROGRESS_MS });
      signal.throwIfAborted();
      yield { bytes: blobs.reduce((sum, blob) => sum + bytesOf(blob), 0) };
    }
    await done;
  }

  async *#read({ digest, offset }: BlobRequest): AsyncGenerator<BlobChunk> {
    try {
      for await (const data of this.#deps.files.read(digest, offset)) yield { data };
    } catch (error) {
      if (errorCodeOf(error) === "dataLoss") {
        this.#deps.log.warn("deleted a damaged blob", { error });
        this.blobs.changed.set();
      }
      throw error;
    }
  }

  #barrier(signal: AbortSignal): Promise<void> {
    return withDeadline(this.#deps.clock, LEADER_TIMEOUT_MS, signal, this.#deps.barrier);
  }
}
