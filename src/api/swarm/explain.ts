import {
  makeExplainRequest,
  makeListTasksRequest_Filters,
  type Task,
  type Service,
} from "../../model/generated/types.ts";
import {
  ControlService,
  ExplanationsService,
  ProxyService,
} from "../../wire/generated/services.ts";
import { ApiError } from "../api-error.ts";
import type { ControlCall } from "../control-client.ts";
import { findService, findTask, ignoreNotFound } from "../objects/lookup.ts";
import { json, param, type ApiResponse, type ApiRequest, type ApiRoute } from "../http/request.ts";
import { findPortConflicts } from "../objects/port-conflicts.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";
import { hasMisplacedRoute, routesOf } from "../../model/proxy/routes.ts";
import { explainRoutes as explainProxyRoutes } from "../../model/proxy/status-text.ts";
import { ignoreUnimplemented } from "./old-leader.ts";
import { returns } from "../description/operation.ts";
import { EXPLANATION } from "../json/explanation-json.ts";

/**
 * Skein extension that explains the state of a service or task. Besides the usual references, it
 * accepts `SERVICE.SLOT`.
 */
export function explainRoutes(): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/skein/explain/{object}",
      access: "read task",
      summary: "Explain the state of a service or task.",
      answers: returns("The explanation.", () => EXPLANATION),
      handle: explain,
    },
  ];
}

async function explain(request: ApiRequest): Promise<ApiResponse> {
  const { control, signal } = request;
  const input = param(request, "object");
  const service = await ignoreNotFound(findService(control, input, signal));
  if (service) {
    // The proxy's status has its own ports.
    const conflicts = isProxy(service.spec.annotations)
      ? []
      : await findPortConflicts(control, service.spec, undefined, signal);
    const sentences = [
      ...(await sentencesOf(control, { serviceId: service.id }, signal)),
      ...(await explainProxy(control, service, signal)),
      ...conflicts.map((text) => `Its ${text}.`),
    ];
    const Name = service.spec.annotations.name;
    return json({ Kind: "service", ID: service.id, Name, Sentences: sentences });
  }
  const task =
    (await taskInSlot(control, input, signal)) ??
    (await ignoreNotFound(findTask(control, input, signal)));
  if (!task) throw new ApiError(404, `no such task or service: ${input}`);
  const sentences = await sentencesOf(control, { taskId: task.id }, signal);
  return json({ Kind: "task", ID: task.id, Name: taskName(task), Sentences: sentences });
}

/** Returns nothing for a service that has no routes, and under a leader without the proxy. */
export async function explainProxy(
  control: ControlCall,
  { id, spec }: Service,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const isOwn = isProxy(spec.annotations);
  if (!isOwn && routesOf(spec).length === 0 && !hasMisplacedRoute(spec)) return [];
  const status = await control(ProxyService.GetStatus, { serviceNames: [] }, signal).catch(
    ignoreUnimplemented,
  );
  return status ? explainProxyRoutes(status, isOwn ? undefined : id) : [];
}

async function sentencesOf(
  control: ControlCall,
  ids: Parameters<typeof makeExplainRequest>[0],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { Explain } = ExplanationsService;
  return (await control(Explain, makeExplainRequest(ids), signal)).sentences;
}

/** Resolves a name such as `web.3` to the newest task in that slot. */
async function taskInSlot(
  control: ControlCall,
  input: string,
  signal: AbortSignal,
): Promise<Task | undefined> {
  const [, name, slotOrNode] = /^(.+)\.([^.]+)$/.exec(input) ?? [];
  if (name === undefined || slotOrNode === undefined) return undefined;
  const service = await ignoreNotFound(findService(control, name, signal));
  if (!service) return undefined;
  const filters = makeListTasksRequest_Filters({ serviceIds: [service.id] });
  const { tasks } = await control(ControlService.ListTasks, { filters }, signal);
  const slotTasks = tasks.filter(
    ({ slot, nodeId }) => String(slot) === slotOrNode || nodeId === slotOrNode,
  );
  return slotTasks.toSorted((a, b) => createdAt(b) - createdAt(a))[0];
}

function createdAt({ meta }: Task): number {
  return (meta.createdAt?.seconds ?? 0) + (meta.createdAt?.nanos ?? 0) / 1e9;
}

function taskName({ serviceAnnotations, slot, nodeId }: Task): string {
  return `${serviceAnnotations.name}.${slot === 0 ? nodeId : slot}`;
}
