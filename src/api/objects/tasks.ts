import {
  makeListTasksRequest_Filters,
  type ListTasksRequest_Filters,
  type TaskState,
} from "../../model/generated/types.ts";
import { parseTaskState } from "../../model/task/task-state.ts";
import type { Clock } from "../../system/clock.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { ApiError } from "../api-error.ts";
import { labelsIn, readFilters, valuesOf } from "../http/filters.ts";
import { task } from "../json/task-json.ts";
import { TextCache } from "../json/codec/text-cache.ts";
import { findNode, findService, findTask } from "./lookup.ts";
import { json, param, textsOf, type ApiRequest, type ApiRoute } from "../http/request.ts";
import { filtersParameter, returns, arrayOf } from "../description/operation.ts";

export const TASK_FILTERS = [
  ...["name", "id", "label", "service", "node", "desired-state", "_up-to-date", "runtime"],
];

/** Lookups per turn of the event loop. On the leader they involve no I/O, so they never yield. */
const LOOKUP_BATCH = 32;

/** Routes of `docker service ps`. Source: moby daemon/cluster/tasks.go. */
export function taskRoutes(clock: Clock): readonly ApiRoute[] {
  // Redacted tasks are other objects. In one cache, a dashboard and an admin would evict each other.
  const [plain, restricted] = [new TextCache(task), new TextCache(task)];
  return [
    {
      method: "GET",
      path: "/tasks",
      access: "read task",
      summary: "List tasks.",
      query: { filters: filtersParameter(TASK_FILTERS) },
      answers: returns("The tasks.", arrayOf(task.schema)),
      handle: async (request) => {
        const filters = await readTaskFilters(request, clock);
        const { tasks } = await request.control(
          ControlService.ListTasks,
          { filters },
          request.signal,
        );
        const texts = request.caller.role === "admin" ? plain : restricted;
        return { kind: "list", texts: textsOf(tasks, (each) => texts.textOf(each)) };
      },
    },
    {
      method: "GET",
      path: "/tasks/{id}",
      access: "read task",
      summary: "Inspect a task by id or id prefix.",
      answers: returns("The task.", task.schema),
      handle: async (request) =>
        json(task.write(await findTask(request.control, param(request, "id"), request.signal))),
    },
  ];
}

async function readTaskFilters(
  request: ApiRequest,
  clock: Clock,
): Promise<ListTasksRequest_Filters> {
  const { control } = request;
  const filters = readFilters(request, TASK_FILTERS);
  const runtimes = valuesOf(filters, "runtime");
  const idsOf = async (
    key: string,
    find: (input: string) => Promise<{ readonly id: string }>,
  ): Promise<readonly string[]> => {
    const inputs = [...new Set(valuesOf(filters, key))];
    const ids: string[] = [];
    for (let at = 0; at < inputs.length; at += LOOKUP_BATCH) {
      if (at > 0) await clock.sleep(0, request.signal);
      const found = await Promise.all(inputs.slice(at, at + LOOKUP_BATCH).map(find));
      ids.push(...found.map(({ id }) => id));
    }
    return ids;
  };
  return makeListTasksRequest_Filters({
    namePrefixes: valuesOf(filters, "name"),
    idPrefixes: valuesOf(filters, "id"),
    labels: labelsIn(filters, "label"),
    serviceIds: await idsOf("service", (input) => findService(control, input, request.signal)),
    nodeIds: await idsOf("node", (input) => findNode(control, input, request.signal)),
    desiredStates: valuesOf(filters, "desired-state").map(parseState),
    upToDate: valuesOf(filters, "_up-to-date").includes("true"),
    runtimes: runtimes.length > 0 ? runtimes : ["container", ""],
  });
}

function parseState(word: string): TaskState {
  const state = parseTaskState(word);
  if (state !== undefined) return state;
  throw new ApiError(500, `Invalid desired-state filter: '${word}'`);
}
