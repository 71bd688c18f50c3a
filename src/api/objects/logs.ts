import { OperationalError, messageOf } from "../../base/errors.ts";
import {
  LogStream,
  makeListTasksRequest_Filters,
  makeLogContext,
  makeLogSelector,
  makeLogSubscriptionOptions,
  type LogMessage,
  type LogSelector,
  type LogSubscriptionOptions,
  type TaskSpec,
  type Timestamp,
} from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import { ControlService, HistoryService } from "../../wire/generated/services.ts";
import { ApiError, fromControl } from "../api-error.ts";
import { isOlder } from "../../rpc/engine-api/version.ts";
import type { ControlCall } from "../control-client.ts";
import { errorFrame, lineEncoder, type LogFormat } from "./log-frames.ts";
import { newestLast } from "./log-order.ts";
import { readLogs } from "./log-reader.ts";
import { findService, findTask } from "./lookup.ts";
import type { NodeControl } from "../node-control.ts";
import {
  OK,
  lenientFlag,
  param,
  type ApiResponse,
  type ApiRequest,
  type ApiRoute,
} from "../http/request.ts";
import { checkStack } from "../../model/access/rules/scope.ts";
import { DONE, booleanParameter, stringParameter, sends } from "../description/operation.ts";
import { ORIGIN_ATTRIBUTE } from "../../model/log-position.ts";
import { requireHistory } from "../history/cluster-history.ts";
import { KEPT_LOGS_PATH } from "../json/incident-json.ts";
import { adviseUpgrade } from "../swarm/old-leader.ts";

interface Deps {
  readonly node: Pick<NodeControl, "control" | "history">;
  readonly clock: Clock;
}

const LOGS = {
  summary: "Get task logs.",
  query: {
    follow: booleanParameter("Keep streaming new output."),
    stdout: booleanParameter("Include stdout."),
    stderr: booleanParameter("Include stderr."),
    since: stringParameter("Only return lines since this Unix time."),
    until: stringParameter("Accepted but ignored."),
    timestamps: booleanParameter("Prefix each line with its timestamp."),
    details: booleanParameter("Prefix each line with its node, service and task."),
    tail: stringParameter("Number of most recent lines per task, or `all`."),
    notices: booleanParameter("Report missing logs in separate frames. Not part of Docker's API."),
    kept: booleanParameter("Add the kept lines of deleted tasks. Not part of Docker's API."),
  },
  answers: sends("Multiplexed frames, or raw bytes for a TTY.", "*/*"),
};

/** Routes of `docker service logs`. Source: moby swarmLogs. */
export function logRoutes(deps: Deps): readonly ApiRoute[] {
  return [
    {
      method: "GET",
      path: "/services/{id}/logs",
      access: "read log",
      ...LOGS,
      handle: async (request) => {
        const options = optionsOf(request);
        const service = await findService(request.control, param(request, "id"), request.signal);
        checkStack(request.caller, service.spec.annotations);
        const selector = makeLogSelector({ serviceIds: [service.id] });
        return stream(deps, request, { selector, options, task: service.spec.task });
      },
    },
    {
      method: "GET",
      path: "/tasks/{id}/logs",
      access: "read log",
      ...LOGS,
      handle: async (request) => {
        const options = optionsOf(request);
        const task = await findTask(request.control, param(request, "id"), request.signal);
        checkStack(request.caller, task.serviceAnnotations);
        const selector = makeLogSelector({ taskIds: [task.id] });
        return stream(deps, request, { selector, options, task: task.spec });
      },
    },
  ];
}

/** Routes for the logs that managers keep, by the name of a service that may be gone. */
export function keptLogRoutes({ node, clock }: Deps): readonly ApiRoute[] {
  const path = `${KEPT_LOGS_PATH}/{name}`;
  const { stdout, stderr, since, timestamps, details } = LOGS.query;
  const tail = stringParameter("Number of most recent lines, or `all`.");
  return [
    {
      method: "GET",
      path,
      access: "read log",
      summary: "Get the kept logs of a service, also of a removed one. Needs no leader.",
      query: { stdout, stderr, since, timestamps, details, tail },
      answers: sends("Multiplexed frames.", "*/*"),
      handle: async (request) => {
        const name = param(request, "name");
        const query = { options: optionsOf(request), stacks: request.caller.stacks };
        const messages = await requireHistory(node).logs.read(name, query, request.signal);
        if (!messages) throw new ApiError(404, `no logs of service ${name} are kept`);
        const sorted = newestLast(messages, clock);
        const chunks = frames(request, sorted, undefined, formatOf(request, false));
        return { kind: "bytes", contentType: "application/vnd.docker.multiplexed-stream", chunks };
      },
    },
    {
      method: "DELETE",
      path,
      access: "delete log",
      summary: "Delete the kept logs of a service on all managers.",
      answers: DONE,
      handle: async (request) => {
        const purge = { serviceName: param(request, "name"), atMs: 0 };
        await request
          .control(HistoryService.PurgeLogs, purge, request.signal)
          .catch(adviseUpgrade("delete kept logs"));
        return OK;
      },
    },
  ];
}

interface LogRequest {
  readonly selector: LogSelector;
  readonly options: LogSubscriptionOptions;
  readonly task: TaskSpec | undefined;
}

function stream(deps: Deps, request: ApiRequest, logRequest: LogRequest): ApiResponse {
  if (!logRequest.task?.container)
    throw new ApiError(500, "logs only supported on container tasks");
  const raw = logRequest.task.container.tty;
  const isMultiplexed = !raw && !isOlder(request.version, "1.42");
  const type = isMultiplexed ? "multiplexed" : "raw";
  const { selector, options } = logRequest;
  const { caller, signal } = request;
  const live = withSafeAttributes(readLogs(deps, selector, options, signal), request);
  const query = {
    selector,
    options,
    stacks: caller.stacks,
    withRemoved: lenientFlag(request, "kept"),
  };
  const arriving = deps.node.history?.logs.complete(live, query, signal) ?? live;
  const isSorted = !options.follow && selector.serviceIds.length > 0;
  const messages = isSorted ? newestLast(arriving, deps.clock) : arriving;
  return {
    kind: "bytes",
    contentType: `application/vnd.docker.${type}-stream`,
    chunks: frames(request, messages, selector, formatOf(request, raw)),
  };
}

function formatOf(request: ApiRequest, raw: boolean): LogFormat {
  return {
    timestamps: lenientFlag(request, "timestamps"),
    details: lenientFlag(request, "details"),
    raw,
  };
}

/** The log option `env` copies variables into attributes, and could also forge an origin. */
async function* withSafeAttributes(
  messages: AsyncIterable<LogMessage>,
  { caller }: ApiRequest,
): AsyncGenerator<LogMessage> {
  for await (const message of messages) {
    const attrs = message.attrs.filter(
      ({ key }) => caller.role === "admin" && key !== ORIGIN_ATTRIBUTE,
    );
    yield attrs.length === message.attrs.length ? message : { ...message, attrs };
  }
}

async function* frames(
  request: ApiRequest,
  messages: AsyncIterable<LogMessage>,
  selector: LogSelector | undefined,
  format: LogFormat,
): AsyncGenerator<Uint8Array> {
  // Notices use their own frame type on request, and are ordinary log lines otherwise.
  const separateNotices = lenientFlag(request, "notices");
  const encode = lineEncoder(format);
  try {
    for await (const message of messages) {
      if (!isNotice(message)) yield encode(message);
      else if (separateNotices || !selector)
        yield errorFrame(Buffer.from(message.data).toString("utf8"), format);
      else {
        const line = await asLine(request.control, selector, message, request.signal);
        if (line) yield encode(line);
      }
    }
  } catch (error) {
    if (request.signal.aborted) return;
    if (!(error instanceof OperationalError || error instanceof ApiError)) throw error;
    // The headers are already sent, so report the error in the stream.
    const message = messageOf(fromControl(error));
    yield errorFrame(`Error grabbing logs: ${message}\n`, format);
  }
}

/** True for messages from the managers, as opposed to task output. */
function isNotice({ stream: from }: LogMessage): boolean {
  return from === LogStream.LOG_STREAM_UNKNOWN;
}

/**
 * Attributes a notice to a task on the affected node, because the Docker CLI requires a task for
 * every line.
 */
async function asLine(
  control: ControlCall,
  { serviceIds, taskIds }: LogSelector,
  message: LogMessage,
  signal: AbortSignal,
): Promise<LogMessage | undefined> {
  const nodeId = message.context?.nodeId ?? "";
  const filters = makeListTasksRequest_Filters({ serviceIds, nodeIds: nodeId ? [nodeId] : [] });
  const { tasks } = await control(ControlService.ListTasks, { filters }, signal);
  const task = tasks.find(({ id }) => taskIds.length === 0 || taskIds.includes(id));
  if (!task) return undefined;
  const context = makeLogContext({ nodeId, taskId: task.id, serviceId: task.serviceId });
  return { ...message, context, stream: LogStream.LOG_STREAM_STDERR };
}

function optionsOf(request: ApiRequest): LogSubscriptionOptions {
  const streams: LogStream[] = [];
  if (lenientFlag(request, "stdout")) streams.push(LogStream.LOG_STREAM_STDOUT);
  if (lenientFlag(request, "stderr")) streams.push(LogStream.LOG_STREAM_STDERR);
  if (streams.length === 0) {
    throw new ApiError(500, "Bad parameters: you must choose at least one stream");
  }
  return makeLogSubscriptionOptions({
    streams,
    follow: lenientFlag(request, "follow"),
    tail: tailOf(request.query.get("tail") ?? ""),
    since: sinceOf(request.query.get("since") ?? ""),
  });
}

/** The protocol encodes the last n lines as -(n + 1), and all lines as 0. */
function tailOf(text: string): number {
  if (text === "" || text === "all") return 0;
  const lines = Number(text);
  if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(lines)) {
    throw new ApiError(500, 'tail value must be a positive integer or "all"');
  }
  if (lines < 0) throw new ApiError(500, "negative tail values not supported");
  return -(lines + 1);
}

/** Parses Unix seconds with up to nine fractional digits. */
function sinceOf(text: string): Timestamp | undefined {
  if (text === "" || text === "0") return undefined;
  const [, seconds, fraction = ""] = /^(\d{1,12})(?:\.(\d{1,9}))?$/.exec(text) ?? [];
  if (seconds === undefined) {
    throw new ApiError(500, `could not parse since: "${text}" is not a Unix time in seconds`);
  }
  return { seconds: Number(seconds), nanos: Number(fraction.padEnd(9, "0")) };
}
