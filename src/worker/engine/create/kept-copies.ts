import { OperationalError, messageOf } from "../../../base/errors.ts";
import type { ServiceImage } from "../../../model/generated/types.ts";
import { isStoredImage } from "../../../model/images/reference.ts";
import { childController } from "../../../system/async/deadline.ts";
import { isTemporary } from "../engine.ts";
import { isImmutable, type ImagePulls } from "./image-pulls.ts";

/** Time for a registry's first answer, if the copy is certainly the same image. */
const ANSWER_MS = 3000;
/** Time for any further progress, and for the first answer about a tag, which may have moved. */
const PROGRESS_MS = 10_000;
/** The same for a pull on which no task waits. Some engines report nothing while they unpack a layer. */
const BACKGROUND = { answerMs: 20_000, progressMs: 300_000 };

type Pull = (signal: AbortSignal) => Promise<unknown>;

/**
 * Runs `pull`, and takes the cluster's kept copy if that fails or stalls. Returns the reference that
 * the engine then has. The registry comes first, because only its image bears the spec's name.
 */
export async function pullOrCopy(
  pulls: ImagePulls,
  wanted: ServiceImage,
  pull: Pull,
  signal: AbortSignal,
): Promise<string> {
  const { image } = wanted;
  const copies = isStoredImage(image) ? undefined : pulls.copies;
  if (!copies) return pull(signal).then(() => image);
  const known = copies.known(wanted);
  if (known && isImmutable(image) && (await pulls.localId(known, signal))) return known;
  let copy = "";
  const find = async (inner: AbortSignal): Promise<boolean> => {
    copy ||= known || (await copies.find(wanted, inner));
    return copy !== "";
  };
  const limits = {
    answerMs: isImmutable(image) ? ANSWER_MS : PROGRESS_MS,
    progressMs: PROGRESS_MS,
  };
  const givesUp = async (inner: AbortSignal): Promise<boolean> =>
    !(await pulls.localId(image, inner)) && find(inner);
  let failure: unknown;
  try {
    if (await watchPull(pulls, image, pull, { ...limits, givesUp }, signal)) return image;
  } catch (error) {
    if (signal.aborted || isTemporary(error) || !(await find(signal))) throw error;
    failure = error;
  }
  try {
    if (!(await pulls.localId(copy, signal))) await pulls.pull(copy, "", signal);
    return copy;
  } catch (error) {
    if (signal.aborted || isTemporary(error)) throw error;
    // The registry may only be slow.
    if (failure === undefined) return pull(signal).then(() => image);
    const text = `${messageOf(failure)}; the kept image is unavailable too`;
    throw new OperationalError("notFound", text, { cause: error });
  }
}

/** For pulls in the background, which would otherwise wait for a registry without limit. */
export async function pullUnlessSilent(
  pulls: ImagePulls,
  image: string,
  pull: Pull,
  signal: AbortSignal,
): Promise<void> {
  const patience = { ...BACKGROUND, givesUp: async () => true };
  if (await watchPull(pulls, image, pull, patience, signal)) return;
  throw new OperationalError("notFound", "the registry does not answer");
}

interface Patience {
  readonly answerMs: number;
  readonly progressMs: number;
  /** Called whenever one of those times has passed without progress. */
  readonly givesUp: (signal: AbortSignal) => Promise<boolean>;
}

/** Returns false if it has cancelled the pull. */
async function watchPull(
  pulls: ImagePulls,
  image: string,
  pull: Pull,
  { answerMs, progressMs, givesUp }: Patience,
  parent: AbortSignal,
): Promise<boolean> {
  const { controller, release } = childController(parent);
  const { signal } = controller;
  const watch = async (): Promise<void> => {
    for (let delayMs = answerMs; ;) {
      await pulls.clock.sleep(delayMs, signal);
      if (signal.aborted) return;
      delayMs = progressMs - pulls.silenceMs(image);
      if (delayMs > 0) continue;
      if (await givesUp(signal).catch(() => false)) controller.abort();
      delayMs = progressMs;
    }
  };
  void watch();
  try {
    await pull(signal);
    return true;
  } catch (error) {
    if (parent.aborted || !signal.aborted) throw error;
    return false;
  } finally {
    controller.abort();
    release();
  }
}
