import { OperationalError, errorCodeOf, messageOf, reasonOf } from "../../../../base/errors.ts";
import type { StoredImage } from "../../../../model/generated/types.ts";
import type { MemberStatus } from "../../../../raft/status.ts";
import { childController } from "../../../../system/async/deadline.ts";
import { retry } from "../../../../system/async/retry.ts";
import type { Context } from "../../../../system/context.ts";
import { newId } from "../../../../system/entropy.ts";
import type { Channel, UnaryMethod } from "../../../../system/rpc.ts";
import { BlobsService, ImagesService } from "../../../../wire/generated/services.ts";
import { untilSilent } from "./blob-client.ts";

/** Long enough for an election, or for a restart of a manager. */
const RETRIES_MS = [250, 1000, 3000];
const TRANSIENT: readonly string[] = ["unavailable", "aborted", "deadlineExceeded", "cancelled"];

export interface PublishDeps extends Pick<Context, "clock" | "entropy"> {
  /** Calls the leader, with a timeout. */
  readonly control: <Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ) => Promise<Response>;
  /** A reserve gets the image only once the others can no longer form a majority. */
  readonly members: () => readonly (MemberStatus & { readonly isReserve?: boolean })[];
  /** Opens a new channel to a manager, which may be this one. */
  readonly dial: (member: MemberStatus) => Channel;
  /** Receives the number of bytes that a majority has. */
  readonly onProgress: (bytes: number) => void;
}

/**
 * Copies an image whose blobs this manager holds to a majority, and adds it to the catalog. The
 * push is recorded first, so that no manager deletes a blob between its confirmation and the commit.
 */
export function publishImage(
  deps: PublishDeps,
  image: StoredImage,
  signal: AbortSignal,
): Promise<void> {
  const { clock, entropy, control } = deps;
  const backoff = (error: unknown, failureCount: number): number | undefined =>
    isTransient(error) ? RETRIES_MS[failureCount - 1] : undefined;
  return retry({ clock, signal, backoff }, async () => {
    const id = newId(entropy);
    try {
      await control(ImagesService.BeginPush, { id, image }, signal);
      const holderIds = await replicate(deps, id, signal);
      await control(ImagesService.CommitPush, { id, holderIds }, signal);
    } catch (error) {
      // If this fails too, the push expires.
      await control(ImagesService.AbortPush, { id }, new AbortController().signal).catch(
        () => undefined,
      );
      throw error;
    }
  });
}

/** The API wraps the leader's errors. */
export function isTransient(error: unknown): boolean {
  const original = error instanceof OperationalError ? error : (error as Error).cause;
  return reasonOf(error) === "noLeader" || TRANSIENT.includes(errorCodeOf(original));
}

/** Returns the node ids of the first majority that has all blobs. */
async function replicate(
  { clock, members, dial, onProgress }: PublishDeps,
  id: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const voters = members().filter(({ learner }) => !learner);
  const majority = Math.floor(voters.length / 2) + 1;
  const { controller, release } = childController(signal);
  const progress = voters.map(() => 0);
  const holderIds: string[] = [];
  const failures: Failure[] = [];
  const reserves = voters.filter(({ isReserve }) => isReserve);
  const copyTo = async (member: MemberStatus): Promise<void> => {
    const channel = dial(member);
    const open = (inner: AbortSignal) =>
      channel.serverStream(BlobsService.Replicate, { id }, { signal: inner });
    try {
      for await (const { bytes } of untilSilent(clock, open, controller.signal)) {
        progress[voters.indexOf(member)] = bytes;
        onProgress(progress.toSorted((left, right) => right - left)[majority - 1] ?? 0);
      }
      holderIds.push(member.nodeId);
    } catch (error) {
      if (!controller.signal.aborted) failures.push({ address: member.address, error });
    } finally {
      channel.close();
    }
    const isDecided = holderIds.length >= majority || failures.length > voters.length - majority;
    if (isDecided) controller.abort();
    if (!controller.signal.aborted && voters.length - reserves.length - failures.length < majority)
      await Promise.all(reserves.splice(0).map(copyTo));
  };
  await Promise.all(voters.filter(({ isReserve }) => !isReserve).map(copyTo)).finally(release);
  signal.throwIfAborted();
  if (holderIds.length < majority) throw noMajority(majority, voters.length, failures);
  return holderIds;
}

interface Failure {
  readonly address: string;
  readonly error: unknown;
}

function noMajority(majority: number, count: number, failures: readonly Failure[]): Error {
  const causes = failures.map(({ address, error }) => `${address}: ${messageOf(error)}`);
  // A retry would fill the disk again.
  const isFull = failures.some(({ error }) => errorCodeOf(error) === "resourceExhausted");
  return new OperationalError(
    isFull ? "resourceExhausted" : "unavailable",
    `The image must be stored on ${majority} of ${count} managers. ${causes.join("; ")}`,
  );
}
