import { makeSetRebalanceRequest, type TaskMove } from "../../model/generated/types.ts";
import { RebalancingService } from "../../wire/generated/services.ts";
import { OK, json, type ApiRequest, type ApiResponse, type ApiRoute } from "../http/request.ts";
import { adviseUpgrade } from "../swarm/old-leader.ts";
import { returns, DONE } from "../description/operation.ts";
import {
  REBALANCE_PLAN,
  REBALANCE_STATUS,
  type MoveJson,
  type RebalancePlanJson,
  type RebalanceStatusJson,
} from "../json/rebalance-json.ts";

const onOldLeader = adviseUpgrade("rebalance tasks");

/** Routes of `skein node rebalance`. The moves continue in the background. */
export const REBALANCE_ROUTES: readonly ApiRoute[] = [
  {
    method: "GET",
    path: "/skein/rebalance",
    access: "read task",
    summary: "Get the progress of rebalancing, with the last 40 moves.",
    answers: returns("The progress.", () => REBALANCE_STATUS),
    handle: status,
  },
  {
    method: "GET",
    path: "/skein/rebalance/plan",
    access: "read task",
    summary: "List the moves that rebalancing would make.",
    answers: returns("The moves, and why other tasks stay.", () => REBALANCE_PLAN),
    handle: plan,
  },
  {
    method: "POST",
    path: "/skein/rebalance",
    access: "update swarm",
    summary: "Start to move tasks to emptier nodes.",
    answers: DONE,
    handle: (request) => set(request, true),
  },
  {
    method: "POST",
    path: "/skein/rebalance/stop",
    access: "update swarm",
    summary: "End requested rebalancing after the moves in progress.",
    answers: DONE,
    handle: (request) => set(request, false),
  },
];

async function status({ control, signal }: ApiRequest): Promise<ApiResponse> {
  const { state, wait } = await control(RebalancingService.GetStatus, {}, signal).catch(
    onOldLeader,
  );
  return json({
    Requested: state?.isRequested ?? false,
    Wait: wait,
    Moved: state?.movedCount ?? 0,
    Failed: state?.failures.length ?? 0,
    Moves: (state?.moves ?? []).map(moveJson),
    Notes: state?.notes ?? [],
  } satisfies RebalanceStatusJson);
}

async function plan({ control, signal }: ApiRequest): Promise<ApiResponse> {
  const { moves, notes } = await control(RebalancingService.Plan, {}, signal).catch(onOldLeader);
  return json({ Moves: moves.map(moveJson), Notes: notes } satisfies RebalancePlanJson);
}

async function set({ control, signal }: ApiRequest, isRequested: boolean): Promise<ApiResponse> {
  const request = makeSetRebalanceRequest({ isRequested });
  await control(RebalancingService.SetRequested, request, signal).catch(onOldLeader);
  return OK;
}

function moveJson({ name, taskId, newTaskId, from, to, reason, state, error }: TaskMove): MoveJson {
  return {
    Name: name,
    TaskID: taskId,
    NewTaskID: newTaskId,
    From: from,
    To: to,
    Reason: reason,
    State: state,
    Error: error,
  };
}
