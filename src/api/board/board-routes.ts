import { isRecord } from "../../base/object/is-record.ts";
import {
  LINK,
  LOG_LINE,
  NODE_DETAILS,
  PLAN,
  PROJECT_LIST,
  SERVICE_DETAILS,
  SHELL_INPUT,
  SHELL_OUTPUT,
  SITE_LIST,
  VOLUME_LIST,
  type BoardLink,
} from "../../model/board/details.ts";
import {
  ACTION_KINDS,
  ACTION,
  OVERVIEW,
  UPDATE,
  type BoardAction,
} from "../../model/board/messages.ts";
import { HOST_LIST } from "../../model/board/hosts.ts";
import { RISK_REPORT } from "../../model/board/risks.ts";
import { TIMELINE } from "../../model/board/timeline.ts";
import { PERIOD_NAMES, TRAFFIC } from "../../model/board/traffic.ts";
import { badRequest } from "../api-error.ts";
import {
  OK,
  json,
  param,
  type ApiRequest,
  type ApiRoute,
  type ApiResponse,
} from "../http/request.ts";
import type { BoardApiDeps } from "./board-source.ts";
import { encodeEvents, eventStream } from "./event-stream.ts";
import { logLines } from "./log-lines.ts";
import type { Shells } from "./shells.ts";
import { boardProjects } from "./board-projects.ts";
import { DONE, returns } from "../description/operation.ts";
import type { JsonSchema, SchemaBuilder } from "../json/codec/schema.ts";
import { readableStacks } from "../../model/access/rules/role.ts";

/** Earlier lines per task at the start of a log stream. */
const LOG_TAIL = 20;

interface RouteDeps extends BoardApiDeps {
  readonly shells: Shells;
  readonly createLink: () => BoardLink;
  /** Identifies the caller in the audit log. */
  readonly client: string;
}

interface BoardRoute extends Omit<ApiRoute, "handle"> {
  readonly handle: (request: ApiRequest, deps: RouteDeps) => Promise<ApiResponse>;
}

export const BOARD_ROUTES: readonly BoardRoute[] = [
  {
    method: "GET",
    path: "/board/api/overview",
    access: "read board",
    summary: "List the cluster's problems and nodes",
    answers: success("Overview", OVERVIEW),
    handle: async ({ signal, caller }, { source }) =>
      json(await source().overview(signal, readableStacks(caller))),
  },
  {
    method: "GET",
    path: "/board/api/events",
    access: "read board",
    summary: "Stream the state of the cluster, then its changes",
    answers: events("Update", UPDATE),
    handle: async ({ signal }, { source }) => eventStream(source().events(signal)),
  },
  {
    method: "GET",
    path: "/board/api/hosts",
    access: "read node",
    summary: "List each host's memory, load and disk, with their largest users",
    answers: success("Hosts", HOST_LIST),
    handle: async (_, { source }) => json(await source().hosts()),
  },
  {
    method: "GET",
    path: "/board/api/nodes/{id}",
    access: "read node",
    summary: "Describe a node and its usage",
    answers: success("Node", NODE_DETAILS),
    handle: async (request, { source }) =>
      json(await source().node(param(request, "id"), request.signal)),
  },
  {
    method: "GET",
    path: "/board/api/services/{id}",
    access: "read service",
    summary: "Describe a service's rollout, spec and usage",
    answers: success("Service", SERVICE_DETAILS),
    handle: async (request: ApiRequest, { source }: RouteDeps): Promise<ApiResponse> => {
      const id = param(request, "id");
      const details = source().service(id);
      const usage = (await source().usage?.(id)) ?? details.usage;
      return json({ ...details, routes: await source().routes(id), usage });
    },
  },
  {
    method: "GET",
    path: "/board/api/services/{id}/logs",
    access: "read log",
    summary: "Follow the logs of a service",
    answers: events("LogLine", LOG_LINE),
    handle: async (request: ApiRequest, { source, clock }: RouteDeps): Promise<ApiResponse> => {
      const selector = { serviceIds: [param(request, "id")] };
      const query = { selector, tail: LOG_TAIL, follow: true };
      return eventStream(encodeEvents(logLines({ node: source(), clock }, query, request.signal)));
    },
  },
  {
    method: "GET",
    path: "/board/api/projects",
    access: "read service",
    summary: "List projects and releases",
    answers: success("Projects", PROJECT_LIST),
    handle: async (request) => json(await boardProjects(request)),
  },
  {
    method: "GET",
    path: "/board/api/volumes",
    access: "read volume",
    summary: "List volumes with their homes, standbys and backups",
    answers: success("Volumes", VOLUME_LIST),
    handle: async ({ signal, caller }, { source }) =>
      json(await source().volumes(signal, readableStacks(caller))),
  },
  {
    method: "GET",
    path: "/board/api/sites",
    access: "read service",
    summary: "List routes, published ports and entry addresses",
    answers: success("Sites", SITE_LIST),
    handle: async (_, { source }) => json(await source().sites()),
  },
  {
    method: "GET",
    path: "/board/api/traffic/{period}/{site}",
    access: "read service",
    summary: "Count a route's requests in the last hour, day or week",
    answers: success("Traffic", TRAFFIC),
    handle: async (request: ApiRequest, { source }: RouteDeps): Promise<ApiResponse> => {
      const period =
        PERIOD_NAMES.find((each) => each === param(request, "period")) ??
        badRequest(`period must be one of ${PERIOD_NAMES.join(", ")}`);
      return json(await source().traffic(param(request, "site"), period));
    },
  },
  {
    method: "GET",
    path: "/board/api/timeline",
    access: "read board",
    summary: "List the last 300 incidents and releases",
    answers: success("Timeline", TIMELINE),
    handle: async ({ caller }, { source }) => json(source().timeline(readableStacks(caller))),
  },
  {
    method: "GET",
    path: "/board/api/risks",
    access: "read board",
    summary: "Predict the failure of each node, and list the risks",
    answers: success("Risks", RISK_REPORT),
    handle: async ({ signal }, { source }) => json(await source().risks(signal)),
  },
  {
    method: "POST",
    path: "/board/api/plan",
    access: "read board",
    summary: "Preview an action",
    accepts: named("Action", ACTION),
    answers: success("Plan", PLAN),
    handle: async (request, { source }) =>
      json(await source().plan(await readAction(request), request.signal)),
  },
  {
    method: "POST",
    path: "/board/api/link",
    access: "create link",
    summary: "Create a link that is valid for 12 hours",
    answers: success("Link", LINK),
    handle: async (_: ApiRequest, { createLink, log, client }: RouteDeps): Promise<ApiResponse> => {
      const link = createLink();
      log.child("audit").info("created a link to the board", { client });
      return json(link);
    },
  },
  {
    method: "POST",
    path: "/board/api/run",
    access: "update board",
    summary: "Run an action; requires --board-write",
    accepts: named("Action", ACTION),
    answers: DONE,
    handle: async (
      request: ApiRequest,
      { source, log, client }: RouteDeps,
    ): Promise<ApiResponse> => {
      const action = await readAction(request);
      if (action.version === undefined)
        badRequest("version is missing: copy it from the action's plan");
      const command = await source().run(action, request.signal, request.control);
      log.child("audit").info("ran an action from the board", { client, command });
      return OK;
    },
  },
  {
    method: "POST",
    path: "/board/api/tasks/{id}/shell",
    access: "exec container",
    summary: "Open a shell; requires --board-write",
    answers: events("ShellOutput", SHELL_OUTPUT),
    handle: async (
      request: ApiRequest,
      { shells, log, client }: RouteDeps,
    ): Promise<ApiResponse> => {
      const taskId = param(request, "id");
      const output = await shells.open(taskId, client, request.signal);
      log.child("audit").info("opened a shell from the board", { client, taskId });
      return eventStream(encodeEvents(output));
    },
  },
  {
    method: "POST",
    path: "/board/api/shells/{id}",
    access: "exec container",
    summary: "Send text or a new size to a shell",
    accepts: named("ShellInput", SHELL_INPUT),
    answers: DONE,
    handle: async (request: ApiRequest, { shells }: RouteDeps): Promise<ApiResponse> => {
      const { text, columns, rows } = await readObject(request);
      const shell = shells.get(param(request, "id"));
      if (typeof text === "string") await shell.write(text);
      else await shell.resize(wholeNumber("columns", columns), wholeNumber("rows", rows));
      return OK;
    },
  },
];

export function boardRoutes(deps: RouteDeps): readonly ApiRoute[] {
  return BOARD_ROUTES.map((route) => ({
    ...route,
    handle: (request) => route.handle(request, deps),
  }));
}

function named(name: string, schema: JsonSchema): SchemaBuilder {
  return (registry) => registry.refer(`Board${name}`, () => schema);
}

function success(name: string, schema: JsonSchema): ApiRoute["answers"] {
  return returns("Success.", named(name, schema));
}

function events(name: string, schema: JsonSchema): ApiRoute["answers"] {
  const description = "Server-sent events. The schema describes the data of each.";
  return { 200: { description, type: "text/event-stream", json: named(name, schema) } };
}

async function readObject(request: ApiRequest): Promise<Readonly<Record<string, unknown>>> {
  const body = await request.json();
  return isRecord(body) ? body : badRequest("the body must be a JSON object");
}

async function readAction(request: ApiRequest): Promise<BoardAction> {
  const { kind, id, replicas, revision, version } = await readObject(request);
  return {
    kind:
      ACTION_KINDS.find((each) => each === kind) ??
      badRequest(`kind must be one of ${ACTION_KINDS.join(", ")}`),
    id: typeof id === "string" ? id : badRequest("id must be the id of a service or node"),
    ...(kind === "scale" && { replicas: wholeNumber("replicas", replicas) }),
    ...(kind === "rollback" &&
      revision !== undefined && { revision: wholeNumber("revision", revision) }),
    ...(version !== undefined && { version: wholeNumber("version", version) }),
  };
}

function wholeNumber(field: string, value: unknown): number {
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
  return badRequest(`${field} must be a whole number, 0 or more`);
}
