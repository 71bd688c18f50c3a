import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { OperationalError, reasonOf } from "../../../base/errors.ts";
import type { PassageCall } from "../../../model/generated/types.ts";
import { engineAccess } from "../../access/access.ts";
import { admit, type Entrance } from "../../access/admit.ts";
import type { Log } from "../../../system/log.ts";
import { ApiError, errorResponseOf } from "../../api-error.ts";
import { callEngine } from "../call-engine.ts";
import type { LocalEngine } from "../local-engine.ts";
import { forwardRequest } from "../pass-through.ts";
import { passUpgrade, refuseUpgrade } from "../upgrade.ts";
import { ContainerNetworkIds } from "../../networks/container-network-ids.ts";
import { readBody } from "../../http/request-body.ts";
import { writeError } from "../../http/write-response.ts";
import { parseContainerRoute, pathForAudit, type ContainerRoute } from "./endpoints.ts";
import type { ByteStreams } from "./open-passage.ts";
import { PassageSocket } from "./passage-socket.ts";
import { tunnelPort, type PortDialer } from "./port-tunnel.ts";
import { type ExecJson, commandText, execCommand, isEngineId } from "./remote-exec.ts";

export interface ContainerServerDeps {
  readonly engine: LocalEngine;
  readonly log: Log;
  /** Without it, no port is forwarded. */
  readonly dialPort?: PortDialer;
}

/** Limits the buffered body of an exec request. */
const MAX_EXEC_BYTES = 1024 * 1024;

/**
 * Forwards managers' container requests to this node's engine. Each connection is restricted to one
 * container, and every request is written to the audit log.
 */
export class ContainerServer {
  readonly #engine: LocalEngine;
  readonly #dialPort: PortDialer | undefined;
  readonly #networkIds: ContainerNetworkIds;
  readonly #log: Log;
  readonly #audit: Log;
  readonly #server: Server;
  readonly #calls = new WeakMap<Duplex, PassageCall>();

  constructor({ engine, log, dialPort }: ContainerServerDeps) {
    this.#dialPort = dialPort;
    this.#engine = engine;
    this.#networkIds = new ContainerNetworkIds(engine);
    this.#log = log;
    this.#audit = log.child("audit");
    // Never listens; `serve` injects the connections.
    this.#server = createServer((request, response) => void this.#serve(request, response));
    this.#server.requestTimeout = 0;
    this.#server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      // This may be a wrapper of the passage's socket. "close" follows an error.
      socket.on("error", () => undefined);
      void this.#upgrade(request, socket, head);
    });
  }

  /** Serves one connection and resolves when it closes. */
  async serve(
    passage: ByteStreams & { readonly call: PassageCall },
    signal: AbortSignal,
  ): Promise<void> {
    const socket = new PassageSocket(passage, () => undefined);
    this.#calls.set(socket, passage.call);
    const end = (): void => void socket.destroy();
    signal.addEventListener("abort", end, { once: true });
    try {
      await new Promise<void>((resolve) => {
        socket.on("error", () => undefined); // Handled by the "close" event that follows.
        socket.on("close", resolve);
        this.#server.emit("connection", socket);
        if (signal.aborted) end();
      });
    } finally {
      signal.removeEventListener("abort", end);
    }
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const controller = new AbortController();
    response.on("close", () => {
      if (response.writableFinished) return;
      controller.abort(new OperationalError("cancelled", "The manager disconnected"));
    });
    response.on("error", () => undefined); // Handled by the "close" event that follows.
    try {
      const { route, call } = this.#check(request);
      const body = route.action === "exec" ? await readBody(request, MAX_EXEC_BYTES) : undefined;
      const { signal } = controller;
      const command = body ? execCommand(body) : await this.#commandOf(route, call, signal);
      this.#auditRequest(route, call, command);
      const overrides = body === undefined ? {} : { body };
      const upstream = await forwardRequest(this.#engine, request, signal, overrides);
      await this.#networkIds.forward(request, upstream, response, signal);
    } catch (error) {
      if (controller.signal.aborted) return;
      this.#logFailure(error, request);
      if (response.headersSent) response.destroy();
      else {
        const { status, message } = errorResponseOf(error);
        writeError(response, status, message, reasonOf(error));
      }
    }
  }

  async #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const controller = new AbortController();
    socket.on("close", () => controller.abort());
    try {
      const { route, call } = this.#check(request);
      this.#auditRequest(route, call, await this.#commandOf(route, call, controller.signal));
      const [engine, dialPort] = [this.#engine, this.#dialPort];
      const target = { transport: engine, url: request.url ?? "/" };
      await (route.action === "port" && dialPort
        ? tunnelPort({ engine, dialPort }, route, socket, controller.signal)
        : passUpgrade(target, request, socket, head, controller.signal));
    } catch (error) {
      if (controller.signal.aborted) return;
      this.#logFailure(error, request);
      refuseUpgrade(socket, error);
    }
  }

  /**
   * Admits the request. Throws 403 unless it is an allowed action on this connection's container.
   */
  #check(request: IncomingMessage): { readonly route: ContainerRoute; readonly call: PassageCall } {
    const call = this.#calls.get(request.socket);
    const route = parseContainerRoute(request.method ?? "", request.url ?? "/");
    const targetsContainer = route?.kind === "containers" && route.reference === call?.containerId;
    const targetsExec = route?.kind === "exec" && isEngineId(route.reference);
    if (call === undefined || route === undefined || !(targetsContainer || targetsExec)) {
      throw new ApiError(403, "This request is not allowed for containers on other nodes");
    }
    const identify: Entrance["identify"] = () => ({ kind: "node", name: call.managerId });
    admit(request, engineAccess(request), { name: "passage", identify, log: this.#log });
    return { route, call };
  }

  /** Returns the exec's command. Throws 403 if the exec belongs to another container. */
  async #commandOf(
    { kind, version, reference }: ContainerRoute,
    { containerId }: PassageCall,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (kind !== "exec") return undefined;
    const url = `${version}/exec/${reference}/json`;
    const { value } = await callEngine(this.#engine, { method: "GET", url, signal });
    const exec = value as ExecJson;
    if (exec.ContainerID !== containerId) {
      throw new ApiError(403, `Exec ${reference} does not belong to the requested container`);
    }
    const { entrypoint = "", arguments: args } = exec.ProcessConfig ?? {};
    return commandText([entrypoint, ...(args ?? [])]);
  }

  #auditRequest(
    route: ContainerRoute,
    { managerId, client, taskId, containerId }: PassageCall,
    command: string | undefined,
  ): void {
    this.#audit.info("container request from a manager", {
      peer: managerId,
      client,
      taskId,
      containerId,
      method: route.method,
      path: pathForAudit(route),
      ...(command && { command }),
    });
  }

  #logFailure(error: unknown, request: IncomingMessage): void {
    const { method, url: path, socket } = request;
    const call = this.#calls.get(socket);
    if (error instanceof ApiError || error instanceof OperationalError) {
      this.#audit.warn("container request from a manager failed", {
        peer: call?.managerId,
        client: call?.client,
        taskId: call?.taskId,
        method,
        path: path?.split("?")[0],
        reason: error.message,
      });
    } else {
      this.#log.error("a request failed for an unexpected reason", { path, error });
    }
  }
}
