import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { RingBuffer } from "../../../base/object/ring-buffer.ts";
import type { PassageOpened } from "../../../model/generated/types.ts";
import type { Context } from "../../../system/context.ts";
import type { Log } from "../../../system/log.ts";
import type { Channel } from "../../../system/rpc.ts";
import { ApiError, errorResponseOf } from "../../api-error.ts";
import { callEngine } from "../call-engine.ts";
import { forwardResponse, forwardRequest, type RequestOverrides } from "../pass-through.ts";
import { passUpgrade, refuseUpgrade } from "../upgrade.ts";
import type { EngineTransport } from "../engine-transport.ts";
import type { NodeControl } from "../../node-control.ts";
import { ContainerNetworkIds } from "../../networks/container-network-ids.ts";
import { readBody } from "../../http/request-body.ts";
import { clientName } from "./client-name.ts";
import { pathForAudit, urlFor, type ContainerRoute } from "./endpoints.ts";
import { openPassage } from "./open-passage.ts";
import { RemoteEngine } from "./remote-engine.ts";
import { PassageSocket } from "./passage-socket.ts";
import {
  type ExecJson,
  execCommand,
  parseRemoteExecId,
  remoteExecId,
  type RemoteExec,
} from "./remote-exec.ts";

export interface RemoteContainersDeps extends Pick<Context, "clock" | "log"> {
  readonly node: Pick<NodeControl, "status" | "control">;
  /** Local engine, which is tried first. */
  readonly engine: EngineTransport | undefined;
}

/** Limits the buffered body of an exec request. */
const MAX_EXEC_BYTES = 1024 * 1024;

/** Clients inspect an exec right after its stream ends, so only the latest ones matter. */
const MAX_TRUNCATED_EXECS = 1024;

interface RemoteTarget {
  readonly engine: RemoteEngine;
  readonly opened: PassageOpened;
}

interface ClientRequestInfo {
  readonly route: ContainerRoute;
  readonly client: string;
  readonly command?: string | undefined;
}

/**
 * Routes container requests across the cluster. Tries the local engine first, then the node that
 * runs the task. Remote requests are written to the audit log.
 */
export class RemoteContainers {
  readonly #deps: RemoteContainersDeps;
  readonly #audit: Log;
  readonly #networkIds: ContainerNetworkIds | undefined;
  /** A raw stream cannot carry an error, so the request for the exit code reports it. */
  readonly #truncatedExecs = new RingBuffer<string>(MAX_TRUNCATED_EXECS);

  constructor(deps: RemoteContainersDeps) {
    this.#deps = deps;
    this.#networkIds = deps.engine && new ContainerNetworkIds(deps.engine);
    this.#audit = deps.log.child("audit");
  }

  /** Only managers can reach containers on other nodes. */
  get isManager(): boolean {
    return this.#deps.node.status().controlAvailable;
  }

  /** Proxies the request, with `body` in place of its own. Returns false if no engine can handle it. */
  async pass(
    route: ContainerRoute,
    incoming: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
    body?: Buffer,
  ): Promise<boolean> {
    const { engine } = this.#deps;
    const exec = route.kind === "exec" ? parseRemoteExecId(route.reference) : undefined;
    if (exec && this.#truncatedExecs.list().includes(route.reference)) throw truncatedExec();
    const overrides = body ? { body } : await bufferBody(route, incoming);
    const mayBeLocal = exec === undefined && (await this.#mayBeLocal(route, incoming, signal));
    const localResponse =
      engine && mayBeLocal ? await forwardRequest(engine, incoming, signal, overrides) : undefined;
    const command =
      route.action === "exec" && overrides.body ? execCommand(overrides.body) : undefined;
    const info: ClientRequestInfo = { route, client: clientName(incoming.socket), command };
    const remote =
      localResponse?.statusCode === 404 || !localResponse
        ? await this.#open(info, signal, localResponse)
        : undefined;
    if (remote !== undefined) {
      await this.#forwardRemote(remote, { route, exec, overrides }, incoming, response, signal);
      return true;
    }
    if (engine === undefined) return false;
    const upstream = localResponse ?? (await forwardRequest(engine, incoming, signal, overrides));
    await this.#networkIds?.forward(incoming, upstream, response, signal);
    return true;
  }

  async inspectExec(
    target: ContainerRoute,
    { socket }: IncomingMessage,
    signal: AbortSignal,
  ): Promise<ExecJson> {
    const route = { ...target, method: "GET", action: "json", query: "" };
    const exec = parseRemoteExecId(route.reference);
    const remote = await this.#open({ route, client: clientName(socket) }, signal);
    const engine = exec ? remote?.engine : this.#deps.engine;
    if (!engine) throw noSuchContainer(route);
    const url = urlFor(route, exec?.execId ?? route.reference);
    const call = callEngine(engine, { method: "GET", url, signal });
    return (await call.finally(() => remote?.engine.close())).value as ExecJson;
  }

  async #forwardRemote(
    { engine, opened }: RemoteTarget,
    target: {
      readonly route: ContainerRoute;
      readonly exec: RemoteExec | undefined;
      readonly overrides: RequestOverrides;
    },
    incoming: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    const { route, exec, overrides } = target;
    try {
      const url = urlFor(route, exec?.execId ?? opened.containerId);
      const upstream = await forwardRequest(engine, incoming, signal, { ...overrides, url });
      if (route.action === "exec" && upstream.statusCode === 201) {
        await respondWithExecId(upstream, opened.taskId, response);
      } else await forwardResponse(upstream, response, signal);
    } finally {
      engine.close();
    }
  }

  /** Like `pass`, for upgrade requests. */
  async upgrade(
    route: ContainerRoute,
    incoming: IncomingMessage,
    client: Duplex,
    head: Buffer,
    signal: AbortSignal,
  ): Promise<void> {
    const { engine } = this.#deps;
    const exec = route.kind === "exec" ? parseRemoteExecId(route.reference) : undefined;
    const info: ClientRequestInfo = { route, client: clientName(incoming.socket) };
    let remote: RemoteTarget | undefined;
    const openRemote = async (): Promise<
      { transport: EngineTransport; url: string } | undefined
    > => {
      remote = await this.#open(info, signal);
      const reference = exec?.execId ?? remote?.opened.containerId;
      if (remote === undefined || reference === undefined) return undefined;
      return { transport: remote.engine, url: urlFor(route, reference) };
    };
    try {
      const localTarget = engine && { transport: engine, url: incoming.url ?? "/" };
      const target =
        exec === undefined && localTarget !== undefined ? localTarget : await openRemote();
      if (target === undefined) throw noSuchContainer(route);
      const next = target === localTarget ? openRemote : undefined;
      await passUpgrade(target, incoming, client, head, signal, next);
    } catch (error) {
      client.on("error", () => undefined); // Handled by the "close" event that follows.
      refuseUpgrade(client, error);
    } finally {
      remote?.engine.close();
    }
  }

  /** A streamed body can be sent only once, so check first that the container is local. */
  async #mayBeLocal(
    route: ContainerRoute,
    incoming: IncomingMessage,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { engine } = this.#deps;
    if (engine === undefined || route.kind === "exec" || !isStreamed(route, incoming)) return true;
    const { version, reference } = route;
    const url = `${version}/containers/${encodeURIComponent(reference)}/json`;
    try {
      await callEngine(engine, { method: "GET", url, signal });
      return true;
    } catch (error) {
      return errorResponseOf(error).status !== 404;
    }
  }

  /**
   * Connects to the container's node. Returns undefined if the container is unknown or there is no
   * leader.
   */
  async #open(
    info: ClientRequestInfo,
    signal: AbortSignal,
    localResponse?: IncomingMessage,
  ): Promise<RemoteTarget | undefined> {
    const { route, client } = info;
    const { clock } = this.#deps;
    const exec = route.kind === "exec" ? parseRemoteExecId(route.reference) : undefined;
    if (route.kind === "exec" && exec === undefined) return undefined;
    const channel = this.#channel();
    if (channel === undefined) return undefined;
    const target = exec
      ? { taskId: exec.taskId }
      : { container: route.reference, includesOwnNode: route.action === "port" };
    try {
      const passage = await openPassage(channel, clock, { ...target, client }, signal);
      localResponse?.resume(); // Discard the local 404.
      this.#auditRequest(info, passage.opened);
      const socket = new PassageSocket(passage, passage.giveUp);
      // For other actions, the HTTP request reports the error.
      socket.on("error", () => {
        // While the input is open, a command that exits without reading it causes an error too.
        if (route.action === "start" && socket.writableEnded && !socket.readableEnded)
          this.#truncatedExecs.add(route.reference);
      });
      return {
        opened: passage.opened,
        engine: new RemoteEngine(socket, passage.opened.hostname, clock),
      };
    } catch (error) {
      if (errorCodeOf(error) === "notFound" && exec === undefined) return undefined;
      localResponse?.resume();
      if (!signal.aborted) this.#auditFailure(info, error);
      throw error;
    }
  }

  #channel(): Channel | undefined {
    if (!this.isManager) return undefined;
    try {
      return this.#deps.node.control();
    } catch {
      return undefined; // No leader: fall back to the local response.
    }
  }

  #auditRequest({ route, client, command }: ClientRequestInfo, opened: PassageOpened): void {
    const { nodeId, taskId, containerId } = opened;
    this.#audit.info("forwarded a container request to another node", {
      client,
      nodeId,
      taskId,
      containerId,
      method: route.method,
      path: pathForAudit(route),
      ...(command !== undefined && { command }),
    });
  }

  #auditFailure({ route, client, command }: ClientRequestInfo, error: unknown): void {
    this.#audit.warn("cannot forward a container request to another node", {
      client,
      method: route.method,
      path: pathForAudit(route),
      reason: messageOf(error),
      ...(command !== undefined && { command }),
    });
  }
}

/** Buffers a body that may have to be sent to both the local and a remote engine. */
async function bufferBody(
  route: ContainerRoute,
  incoming: IncomingMessage,
): Promise<RequestOverrides> {
  if (route.kind === "exec" || route.method !== "POST" || isStreamed(route, incoming)) return {};
  const isEmpty = Number(incoming.headers["content-length"] ?? "0") === 0;
  if (isEmpty && route.action !== "exec") return {};
  return { body: await readBody(incoming, MAX_EXEC_BYTES) };
}

function isStreamed({ action, method }: ContainerRoute, { headers }: IncomingMessage): boolean {
  return method === "PUT" || (headers["transfer-encoding"] !== undefined && action !== "exec");
}

/** Replaces the engine's exec id with one that any manager can resolve. */
async function respondWithExecId(
  upstream: IncomingMessage,
  taskId: string,
  response: ServerResponse,
): Promise<void> {
  const text = (await readBody(upstream, MAX_EXEC_BYTES)).toString("utf8");
  const engineBody = JSON.parse(text) as { readonly Id?: string };
  const body = { ...engineBody, Id: remoteExecId({ taskId, execId: engineBody.Id ?? "" }) };
  response.writeHead(201, { "Content-Type": "application/json" }).end(`${JSON.stringify(body)}\n`);
}

function truncatedExec(): ApiError {
  return new ApiError(
    503,
    "The connection to the container's node was lost: the output is incomplete, and the command may still be running",
  );
}

function noSuchContainer({ kind, reference }: ContainerRoute): ApiError {
  const noun = kind === "exec" ? "exec instance" : "container";
  return new ApiError(404, `No such ${noun}: ${reference}`);
}
