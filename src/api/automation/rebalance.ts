import { makeSetRebalanceRequest, type TaskMove } from "../../model/generated/types.ts";
import { RebalancingService } from "../../wire/generated/services.ts";
import { OK, json, type ApiRequest, type ApiResponse, type ApiRoute } from "../http/request.ts";
import { adviseUpgrade } from "../swarm/old-leader.ts";

const PATH = "/skein/rebalance";
const onOldLeader = adviseUpgrade("rebalance tasks");

/** Routes of `skein rebalance`. The moves continue in the background. */
export function rebalanceRoutes(): readonly ApiRoute[] {
  return [
    { method: "GET", path: PATH, access: "read task", handle: status },
    { method: "GET", path: `${PATH}/plan`, access: "read task", handle: plan },
    { method: "POST", path: PATH, access: "update swarm", handle: (request) => set(request, true) },
    {
      method: "POST",
      path: `${PATH}/stop`,
      access: "update swarm",
      handle: (request) => set(request, false),
    },
  ];
}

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
  });
}

async function plan({ control, signal }: ApiRequest): Promise<ApiResponse> {
  const { moves, notes } = await control(RebalancingService.Plan, {}, signal).catch(onOldLeader);
  return json({ Moves: moves.map(moveJson), Notes: notes });
}

async function set({ control, signal }: ApiRequest, isRequested: boolean): Promise<ApiResponse> {
  const request = makeSetRebalanceRequest({ isRequested });
  await control(RebalancingService.SetRequested, request, signal).catch(onOldLeader);
  return OK;
}

function moveJson({ name, taskId, newTaskId, from, to, reason, state, error }: TaskMove): object {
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
