import { OperationalError } from "../../../base/errors.ts";
import { shortened } from "../../../base/text.ts";
import { type ControlDeps, onBehalfOf } from "../../../manager/control-api/control-deps.ts";
import {
  KEPT_IMAGES,
  MISSING_IMAGES,
  keptImages,
  keptView,
} from "../../../manager/replicated-store/records/kept-images.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { invalid, precondition } from "../../../manager/validation/refuse.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import {
  makeImageResponse,
  type KeptImage,
  type KeptImageSummary,
  type StoredImage,
} from "../../../model/generated/types.ts";
import {
  KEPT_NAME,
  MAX_KEPT,
  copyProblem,
  keptBytes,
  keptKey,
  liveHolders,
} from "../../../model/images/kept.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { timestampOf } from "../../../model/time.ts";
import { callerIdOf, serve, type Route } from "../../../system/rpc.ts";
import { KeptImagesService } from "../../../wire/generated/services.ts";
import { limitRefusal } from "../core/kept-space.ts";
import { imageUses, useKey, wantedCopies } from "../core/uses.ts";
import { validateContents } from "./catalog.ts";

const MAX_ERROR_CHARS = 400;

export function keptImageCalls({ store, clock, members }: ControlDeps): readonly Route[] {
  return [
    serve(KeptImagesService.List, async () => ({
      images: store.view(summaries),
      managerCount: members().length,
    })),
    serve(KeptImagesService.Record, async (attempt, context) => {
      await store.update(
        (tx) => recordAttempt(tx, attempt, callerIdOf(context), clock.wallMs()),
        onBehalfOf(context),
      );
      return makeImageResponse();
    }),
    serve(KeptImagesService.RecordMissing, async ({ nodeId, errors }, context) => {
      const entries = Object.entries(errors).map(
        ([image, text]) => [image, storable(text)] as const,
      );
      await store.update((tx) => {
        if (entries.length === 0) MISSING_IMAGES.remove(tx, nodeId);
        else MISSING_IMAGES.put(tx, nodeId, { nodeId, errors: Object.fromEntries(entries) });
      }, onBehalfOf(context));
      return makeImageResponse();
    }),
  ];
}

/** Registries and workers choose these texts, and terminals show them. */
export function storable(error: string): string {
  return shortened(error, MAX_ERROR_CHARS)
    .replace(/\p{Cc}/gu, " ")
    .replace(/\.$/, "");
}

function recordAttempt(tx: WriteTx, attempt: KeptImage, nodeId: string, nowMs: number): void {
  const key = keptKey(attempt);
  const stored = KEPT_IMAGES.get(tx, key);
  if (!stored && keptView(tx).isFull())
    precondition(`the cluster keeps at most ${MAX_KEPT} images`);
  if (!attempt.copy) {
    if (attempt.error === "") invalid("image: a copy or an error is required");
    const failedIds = [...new Set([...(stored?.failedIds ?? []), nodeId])];
    const node = tx.nodes.get(nodeId);
    const own = `${node ? displayName(node) : nodeId} cannot copy it: ${storable(attempt.error)}`;
    // The first manager had the best source, so its error says the most.
    const error = stored && failedIds[0] !== nodeId ? stored.error : own;
    if (error !== stored?.error || failedIds.length > stored.failedIds.length)
      KEPT_IMAGES.put(tx, key, { ...(stored ?? attempt), error, failedIds });
    return;
  }
  validateContents(attempt.copy);
  const others = stored?.copy?.digest === attempt.copy.digest ? stored.copy.holderIds : [];
  const copy: StoredImage = {
    ...attempt.copy,
    name: KEPT_NAME,
    holderIds: [...new Set([...others, nodeId])].sort(),
    pushedAt: timestampOf(nowMs),
    unusedSince: undefined,
  };
  const record = { ...attempt, copy, error: "", failedIds: [] };
  const { limitBytes } = keptView(tx);
  const used = keptImages(tx).filter((each) => keptKey(each) !== key && !each.copy?.unusedSince);
  if (keptBytes([...used, record]) > limitBytes)
    throw new OperationalError("resourceExhausted", limitRefusal(limitBytes));
  KEPT_IMAGES.put(tx, key, record);
}

function summaries(tx: ReadTx): readonly KeptImageSummary[] {
  const [view, uses] = [keptView(tx), imageUses(volumeView(tx))];
  const pending = [...uses.values()]
    .flatMap((use) => wantedCopies(use, tx.nodes.all()))
    .filter((id) => view.limitBytes > 0 && !view.recordOf(id));
  return [...keptImages(tx), ...pending].map((id) => {
    const record = view.recordOf(id);
    return {
      source: id.source,
      platform: id.platform,
      size: record ? keptBytes([record]) : 0,
      services: (uses.get(useKey(id))?.services ?? [])
        .map(({ spec }) => spec.annotations.name)
        .sort(),
      holders: liveHolders(view, record).map(displayName).sort(),
      problem: (record && copyProblem(view, record)) ?? "",
    };
  });
}
