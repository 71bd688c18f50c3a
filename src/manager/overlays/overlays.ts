import {
  makeNetworkCheckedResponse,
  makeOverlaysAppliedResponse,
  type FindListenersRequest,
  type FindListenersResponse,
} from "../../model/generated/types.ts";
import { TermState } from "../../system/async/term-state.ts";
import type { Clock } from "../../system/clock.ts";
import { callerIdOf, serve, type Route } from "../../system/rpc.ts";
import { OverlaysService } from "../../wire/generated/services.ts";
import type { Store } from "../store/store.ts";
import { SharingChangeCodec } from "./change-codec.ts";
import { LeadingOverlays } from "./leading-overlays.ts";

/** Tasks whose stop request must not be sent to the agent yet. */
export interface DeferredStops {
  /** True while some node still routes connections to the task. */
  isStopDeferred(taskId: string): boolean;
  /** Calls `listener` when a task may stop. Returns a function that unsubscribes. */
  onRelease(listener: (taskId: string) => void): () => void;
}

export interface Overlays {
  /** Calls fail with `unavailable` unless `run` is active. */
  readonly routes: readonly Route[];
  /** The subset of `routes` called on behalf of API users. */
  readonly readerRoutes: readonly Route[];
  readonly findListeners: (
    request: FindListenersRequest,
    signal: AbortSignal,
  ) => Promise<FindListenersResponse>;
  readonly stops: DeferredStops;
  /** Runs until `signal` aborts. Must not be called concurrently. */
  run(signal: AbortSignal): Promise<void>;
}

export interface OverlaysDeps {
  readonly store: Store;
  readonly clock: Clock;
}

/**
 * Creates the service that sends each node the peers, endpoints and services of its overlay
 * networks.
 */
export function createOverlays(deps: OverlaysDeps): Overlays {
  const term = new TermState<LeadingOverlays>();
  const listeners = new Set<(taskId: string) => void>();
  const onRelease = (taskId: string): void => {
    for (const listener of [...listeners]) listener(taskId);
  };
  const findListeners: Overlays["findListeners"] = async (request, signal) =>
    term.state?.findListeners(request, signal) ?? { namespaces: [], subnetConflicts: {} };
  const readerRoutes = [
    serve(OverlaysService.FindListeners, (request, { signal }) => findListeners(request, signal)),
    serve(OverlaysService.Check, ({ networkId }, { signal }) =>
      term.current().check(networkId, signal),
    ),
  ];
  return {
    findListeners,
    readerRoutes,
    routes: [
      ...readerRoutes,
      serve({ ...OverlaysService.Watch, response: SharingChangeCodec }, (_request, context) =>
        term.current().watch(callerIdOf(context), context.signal),
      ),
      serve(OverlaysService.Applied, async ({ version }, context) => {
        term.current().onApplied(callerIdOf(context), version);
        return makeOverlaysAppliedResponse();
      }),
      serve(OverlaysService.Checked, async ({ checkId, findings }, context) => {
        term.current().onChecked(callerIdOf(context), checkId, findings);
        return makeNetworkCheckedResponse();
      }),
    ],
    stops: {
      isStopDeferred: (taskId) => term.state?.isStopDeferred(taskId) === true,
      onRelease: (listener) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    },
    run: (signal) => term.run(new LeadingOverlays(deps, onRelease), signal),
  };
}
