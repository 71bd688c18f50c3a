import {
  makeGetTaskResponse,
  makeListTasksResponse,
  makeRemoveTaskResponse,
  type ListTasksRequest_Filters,
  type Task,
} from "../../../model/generated/types.ts";
import { taskName } from "../../../model/task/task-name.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { ControlService } from "../../../wire/generated/services.ts";
import type { ReadTx } from "../../store/store.ts";
import { onBehalfOf, type ControlDeps } from "../control-deps.ts";
import { anyOf, labelsOf, matchesCommon } from "../../store/filters.ts";
import { notFound } from "../../validation/refuse.ts";
import { isUpToDate } from "../../orchestrator/dirty.ts";

export function taskCalls({ store }: ControlDeps): readonly Route[] {
  return [
    serve(ControlService.GetTask, async ({ taskId }) => {
      const task = store.view((tx) => tx.tasks.get(taskId)) ?? notFound("task", taskId);
      return makeGetTaskResponse({ task });
    }),
    serve(ControlService.ListTasks, async ({ filters }) => {
      const tasks = store.view((tx) =>
        candidates(tx, filters).filter((task) => matches(tx, task, filters)),
      );
      return makeListTasksResponse({ tasks });
    }),
    serve(ControlService.RemoveTask, async ({ taskId }, context) => {
      await store.update((tx) => {
        if (!tx.tasks.get(taskId)) notFound("task", taskId);
        tx.remove("task", taskId);
      }, onBehalfOf(context));
      return makeRemoveTaskResponse();
    }),
  ];
}

/** Narrows the search with an index if a filter allows it. */
function candidates(tx: ReadTx, filters: ListTasksRequest_Filters | undefined): readonly Task[] {
  const { names = [], serviceIds = [], nodeIds = [] } = filters ?? {};
  // A task name ends with the task id.
  const ids = new Set(names.map((name) => name.slice(name.lastIndexOf(".") + 1)));
  if (ids.size > 0) return [...ids].flatMap((id) => tx.tasks.get(id) ?? []);
  if (serviceIds.length > 0) return serviceIds.flatMap((id) => tx.tasks.ofService(id));
  if (nodeIds.length > 0) return nodeIds.flatMap((id) => tx.tasks.onNode(id));
  return tx.tasks.all();
}

function matches(tx: ReadTx, task: Task, filters: ListTasksRequest_Filters | undefined): boolean {
  if (!filters) return true;
  // Building task names is expensive, so do it only for name filters.
  const named = filters.names.length + filters.namePrefixes.length > 0;
  const runtime = task.spec.attachment ? "attachment" : (task.spec.generic?.kind ?? "container");
  return (
    matchesCommon(
      filters,
      task.id,
      named ? taskName(task) : "",
      labelsOf(task.serviceAnnotations),
    ) &&
    anyOf(filters.serviceIds, (id) => id === task.serviceId) &&
    anyOf(filters.nodeIds, (id) => id === task.nodeId) &&
    anyOf(filters.desiredStates, (state) => state === task.desiredState) &&
    anyOf(filters.runtimes, (wanted) => wanted === runtime) &&
    (!filters.upToDate || isUpToDate(tx, task))
  );
}
