import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { textBefore } from "../../base/text.ts";
import { TASK_IMAGE_HEADER } from "../../model/images/reference.ts";
import { splitVersion } from "../../rpc/engine-api/version.ts";
import { bindCaller, type ControlCall } from "../control-client.ts";
import { requestedVersion } from "../http/api-version.ts";
import { passForViewer } from "../access/viewer-engine.ts";
import { writeResponse, writeVersionHeaders } from "../http/write-response.ts";
import { AttachingProxy } from "../networks/attaching-proxy.ts";
import { ContainerNetworkIds } from "../networks/container-network-ids.ts";
import { parseContainerRoute, type ContainerRoute } from "./remote/endpoints.ts";
import { RemoteContainers } from "./remote/remote-containers.ts";
import type { ApiDeps } from "../routes.ts";
import type { LocalEngine } from "./local-engine.ts";
import { passUpgrade, refuseUpgrade } from "./upgrade.ts";
import { noEngine, withoutEngine } from "./without-engine.ts";
import type { Client } from "../access/admit.ts";
import { confineToOwnTask, type ConfinedRequest } from "../access/deployer-engine.ts";
import { isTagLookup } from "../../model/access/rules/permissions.ts";

/** Passes the requests that match none of Skein's routes to the engine of this node or of a task. */
export class EngineProxy {
  readonly #node: ApiDeps["node"];
  readonly #engine: LocalEngine | undefined;
  readonly #control: ControlCall;
  readonly #containers: RemoteContainers;
  readonly #networked: AttachingProxy | undefined;
  readonly #networkIds: ContainerNetworkIds | undefined;

  constructor(deps: ApiDeps, engine: LocalEngine | undefined, control: ControlCall) {
    this.#node = deps.node;
    this.#engine = engine;
    this.#control = control;
    this.#containers = new RemoteContainers({ ...deps, engine });
    this.#networked = engine && new AttachingProxy({ ...deps, engine, control });
    this.#networkIds = engine && new ContainerNetworkIds(engine);
  }

  async pass(
    request: IncomingMessage,
    response: ServerResponse,
    caller: Client,
    signal: AbortSignal,
  ): Promise<void> {
    const path = textBefore(request.url ?? "/", "?");
    const { role } = caller;
    const own = await this.confine(request, caller, signal);
    if (own) {
      requestedVersion(splitVersion(path).version);
      if (await this.#containers.pass(own.route, request, response, signal, own.body)) return;
      throw noEngine();
    }
    const route = role === "admin" ? this.#containerRoute(request) : undefined;
    if (route || this.#engine) requestedVersion(splitVersion(path).version);
    if (route && (await this.#containers.pass(route, request, response, signal))) return;
    if (!this.#networkIds) {
      const result = withoutEngine(request.method ?? "", path);
      writeVersionHeaders(response);
      return writeResponse(response, result, signal);
    }
    if (role !== "admin") return passForViewer(this.#networkIds, request, response, signal);
    if (await this.#networked?.pass(path, request, response, signal)) return;
    const pass = async (): Promise<void> => this.#networkIds?.pass(request, response, signal);
    const image = request.headers[TASK_IMAGE_HEADER];
    await (typeof image === "string" ? this.#node.recordPull(image, pass) : pass());
  }

  /** Throws unless a deployer's request is for one of its tasks. Returns undefined for other roles and tag lookups. */
  async confine(
    request: IncomingMessage,
    caller: Client,
    signal: AbortSignal,
  ): Promise<ConfinedRequest | undefined> {
    if (caller.role !== "deployer") return undefined;
    const { method = "", url = "/" } = request;
    if (isTagLookup(method, splitVersion(textBefore(url, "?")).rest)) return undefined;
    return confineToOwnTask(this.#containers, bindCaller(caller, this.#control), request, signal);
  }

  /** Call `confine` first. */
  async upgrade(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    signal: AbortSignal,
  ): Promise<void> {
    const route = this.#containerRoute(request);
    if (route) await this.#containers.upgrade(route, request, socket, head, signal);
    else if (this.#engine) {
      const target = { transport: this.#engine, url: request.url ?? "/" };
      await passUpgrade(target, request, socket, head, signal);
    } else refuseUpgrade(socket, noEngine());
  }

  /** Returns undefined unless the request may target a container on another node. */
  #containerRoute({ method = "", url = "/" }: IncomingMessage): ContainerRoute | undefined {
    return this.#containers.isManager ? parseContainerRoute(method, url) : undefined;
  }
}
