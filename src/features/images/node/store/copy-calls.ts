import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { keptView } from "../../../../manager/replicated-store/records/kept-images.ts";
import type { Store } from "../../../../manager/store/store.ts";
import { volumeView } from "../../../../manager/volumes/volume-records.ts";
import { makeServiceImage, type ServiceImage } from "../../../../model/generated/types.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import type { Context } from "../../../../system/context.ts";
import { callerIdOf, serve, type Channel, type Route } from "../../../../system/rpc.ts";
import { ImageCopiesService, KeptImagesService } from "../../../../wire/generated/services.ts";
import {
  findCopy,
  imagesAhead,
  urgentServices,
  type UrgentServices,
} from "../../core/node-copies.ts";

/** The answers must also arrive without a leader. */
const LEADER_MS = 1000;
/** All nodes poll, and each pass reads all services. */
const CACHE_MS = 2000;

interface CopyDeps extends Pick<Context, "clock" | "log"> {
  readonly store: Store;
  readonly leader: () => Channel;
  readonly barrier: (signal: AbortSignal) => Promise<void>;
}

export function copyCalls({ store, clock, log, leader, barrier }: CopyDeps): readonly Route[] {
  let cache: { readonly untilMs: number; readonly urgent: UrgentServices } | undefined;
  const attempt = (signal: AbortSignal, call: (inner: AbortSignal) => Promise<unknown>) =>
    withDeadline(clock, LEADER_MS, signal, call).catch((error: unknown) =>
      log.debug("cannot reach the leader for a kept image", { error }),
    );
  const ahead = (nodeId: string): readonly ServiceImage[] =>
    store.view((tx) => {
      const [node, nowMs] = [tx.nodes.get(nodeId), clock.monotonicMs()];
      if (!cache || nowMs >= cache.untilMs)
        cache = { untilMs: nowMs + CACHE_MS, urgent: urgentServices(volumeView(tx)) };
      return node ? imagesAhead(cache.urgent, keptView(tx), node) : [];
    });
  return [
    serve(ImageCopiesService.Find, async (request, context) => {
      const find = (): string =>
        store.view((tx) => {
          const node = tx.nodes.get(callerIdOf(context));
          return node ? findCopy(volumeView(tx), keptView(tx), node, request) : "";
        });
      // A follower may not have the caller's task yet.
      if (find() === "") await attempt(context.signal, barrier);
      return makeServiceImage({ copy: find() });
    }),
    serve(ImageCopiesService.Sync, async (request, context) => {
      const nodeId = callerIdOf(context);
      const images = ahead(nodeId);
      const errors = Object.fromEntries(
        Object.entries(request.errors).filter(([key]) => images.some(({ image }) => image === key)),
      );
      const stored = store.view((tx) => keptView(tx).missingOn(nodeId)?.errors ?? {});
      if (!deepEqual(Object.keys(errors).sort(), Object.keys(stored).sort())) {
        await attempt(context.signal, (signal) =>
          leader().unary(KeptImagesService.RecordMissing, { nodeId, errors }, { signal }),
        );
      }
      return { images };
    }),
  ];
}
