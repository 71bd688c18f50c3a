import {
  makeRebalanceState,
  makeRebalanceStatus,
  makeReportLoadResponse,
  makeSetRebalanceResponse,
  type RebalancePlan,
  type TaskUsage,
} from "../../../model/generated/types.ts";
import { callerIdOf, serve, type Route } from "../../../system/rpc.ts";
import { AutoscalingService, RebalancingService } from "../../../wire/generated/services.ts";
import {
  putRebalanceState,
  rebalanceStateOf,
} from "../../replicated-store/records/balancing-records.ts";
import { onBehalfOf, type ControlDeps } from "../control-deps.ts";

/** Passes the agents' samples to the leader's autoscaler. */
export function loadCalls(autoscaler: {
  report(nodeId: string, usages: readonly TaskUsage[]): void;
}): readonly Route[] {
  return [
    serve(AutoscalingService.ReportLoad, async ({ tasks }, context) => {
      autoscaler.report(callerIdOf(context), tasks);
      return makeReportLoadResponse();
    }),
  ];
}

interface Planner {
  preview(signal: AbortSignal): Promise<RebalancePlan>;
  findWait(): { readonly text: string } | undefined;
}

/** A request is only a flag in the store. The leader's loop makes the moves. */
export function rebalanceCalls(
  { store }: Pick<ControlDeps, "store">,
  planner: Planner,
): readonly Route[] {
  return [
    serve(RebalancingService.Plan, (_request, { signal }) => planner.preview(signal)),
    serve(RebalancingService.SetRequested, async ({ isRequested }, context) => {
      await store.update((tx) => {
        const state = rebalanceStateOf(tx);
        if (state.isRequested === isRequested) return;
        const moves = state.moves.filter((move) => move.state === "moving");
        putRebalanceState(tx, {
          ...(isRequested ? makeRebalanceState({ moves }) : state),
          isRequested,
        });
      }, onBehalfOf(context));
      return makeSetRebalanceResponse();
    }),
    serve(RebalancingService.GetStatus, async () => {
      const state = store.view(rebalanceStateOf);
      const wait = state.isRequested ? planner.findWait()?.text : undefined;
      return makeRebalanceStatus({ state, wait: wait ?? "" });
    }),
  ];
}
