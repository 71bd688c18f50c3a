import { isRecord } from "../../base/object/is-record.ts";
import type { BoardLink } from "../../model/board/details.ts";
import { ACTION_KINDS, type BoardAction } from "../../model/board/messages.ts";
import type { Access } from "../../access/api/access.ts";
import { badRequest } from "../api-error.ts";
import { OK, json, param, type ApiRequest, type ApiRoute } from "../http/request.ts";
import type { BoardApiDeps } from "./board-source.ts";
import { encodeEvents, eventStream } from "./event-stream.ts";
import { logLines } from "./log-lines.ts";
import type { Shells } from "./shells.ts";
import { boardProjects } from "../../projects/api/board-projects.ts";

/** Earlier lines per task at the start of a log stream. */
const LOG_TAIL = 20;

interface RouteDeps extends BoardApiDeps {
  readonly shells: Shells;
  readonly createLink: () => BoardLink;
  /** Identifies the caller in the audit log. */
  readonly client: string;
}

export function boardRoutes(deps: RouteDeps): readonly ApiRoute[] {
  const { source, clock, shells, client } = deps;
  const audit = deps.log.child("audit");
  return [
    route("GET", "overview", "read board", async ({ signal }) =>
      json(await source().overview(signal)),
    ),
    route("GET", "events", "read board", async ({ signal }) =>
      eventStream(source().events(signal)),
    ),
    route("GET", "nodes/{id}", "read node", async (request) =>
      json(await source().node(param(request, "id"), request.signal)),
    ),
    route("GET", "services/{id}", "read service", async (request) => {
      const id = param(request, "id");
      return json({ ...source().service(id), routes: await source().routes(id) });
    }),
    route("GET", "services/{id}/logs", "read log", async (request) => {
      const query = {
        selector: { serviceIds: [param(request, "id")] },
        tail: LOG_TAIL,
        follow: true,
      };
      return eventStream(encodeEvents(logLines({ node: source(), clock }, query, request.signal)));
    }),
    route("GET", "projects", "read service", async (request) => json(await boardProjects(request))),
    route("POST", "plan", "read board", async (request) =>
      json(await source().plan(await readAction(request), request.signal)),
    ),
    route("POST", "link", "create link", async () => {
      const link = deps.createLink();
      audit.info("created a link to the board", { client });
      return json(link);
    }),
    route("POST", "run", "update board", async (request) => {
      const action = await readAction(request);
      if (action.version === undefined)
        badRequest("version is missing: copy it from the action's plan");
      audit.info("ran an action from the board", {
        client,
        command: await source().run(action, request.signal, request.control),
      });
      return OK;
    }),
    route("POST", "tasks/{id}/shell", "exec container", async (request) => {
      const taskId = param(request, "id");
      const output = await shells.open(taskId, client, request.signal);
      audit.info("opened a shell from the board", { client, taskId });
      return eventStream(encodeEvents(output));
    }),
    route("POST", "shells/{id}", "exec container", async (request) => {
      const { text, columns, rows } = await readObject(request);
      const shell = shells.get(param(request, "id"));
      if (typeof text === "string") await shell.write(text);
      else await shell.resize(wholeNumber("columns", columns), wholeNumber("rows", rows));
      return OK;
    }),
  ];
}

function route(
  method: "GET" | "POST",
  path: string,
  access: Access,
  handle: ApiRoute["handle"],
): ApiRoute {
  return { method, path: `/board/api/${path}`, access, handle };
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
