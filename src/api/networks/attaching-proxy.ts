import type { IncomingMessage, ServerResponse } from "node:http";
import { unescape } from "node:querystring";
import { stringifyJson } from "../../base/json.ts";
import { labelWarnings } from "../../model/labels/schema/checks.ts";
import { splitVersion } from "../../rpc/engine-api/version.ts";
import { ApiError } from "../api-error.ts";
import { forwardChanged, forwardRequest, forwardResponse } from "../engine/pass-through.ts";
import { CONTAINERS } from "../http/body-limits.ts";
import { readBody } from "../http/request-body.ts";
import { writeVersionHeaders } from "../http/write-response.ts";
import type { ContainerAttachments, NodeControl } from "../node-control.ts";
import { findNetwork, type NetworkMatch } from "./find-network.ts";
import { LocalNetworks, type TaskSource } from "./local-networks.ts";
import {
  membersOf,
  overlayWarnings,
  referencedNetworks,
  textOf,
  withNetworkNames,
  type Json,
  jsonIn,
  fieldOf,
} from "./networked-container.ts";
import { waitUntilAttached } from "./await-attachment.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import type { ControlCall } from "../control-client.ts";
import type { Clock } from "../../system/clock.ts";
import { checkComposeCreate, checkComposeStart } from "../engine/compose-containers.ts";
import { checkContainerVolumes } from "../engine/container-volumes.ts";

interface AttachingProxyDeps {
  readonly engine: LocalEngine;
  readonly control: ControlCall;
  readonly clock: Clock;
  readonly node: TaskSource & Pick<NodeControl, "status" | "sessionChannel">;
}

const CREATE = /^POST \/containers\/create$/;
const START = /^POST \/containers\/(.+)\/(?:re)?start$/;
const STOP = /^POST \/containers\/(.+)\/(?:stop|kill)$/;
const REMOVE = /^DELETE \/containers\/([^/]+)$/;
const CONNECT = /^POST \/networks\/([^/]+)\/(connect|disconnect)$/;
const SWARM_ID = /^[0-9a-z]{12,25}$/;

/** Intercepts the engine requests that create or start a standalone container, or put it on an overlay or take it off. */
export class AttachingProxy {
  readonly #deps: AttachingProxyDeps;
  readonly #local: LocalNetworks;

  constructor(deps: AttachingProxyDeps) {
    this.#deps = deps;
    this.#local = new LocalNetworks(deps.engine, deps.node);
  }

  /** Returns false for other requests, without reading the body. */
  async pass(
    path: string,
    incoming: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { engine, node } = this.#deps;
    const { rest } = splitVersion(path);
    const line = `${incoming.method ?? ""} ${rest}`;
    if (![CREATE, START, STOP, REMOVE, CONNECT].some((route) => route.test(line))) return false;
    await node.attachmentsReady(signal);
    const attachments = node.attachments();
    if (CREATE.test(line) && (attachments || node.status().nodeId !== "")) {
      await this.#create(attachments, incoming, response, signal);
      return true;
    }
    const [, started] = START.exec(line) ?? [];
    if (started !== undefined && node.status().nodeId !== "")
      await checkComposeStart(this.#deps, started, signal);
    if (attachments === undefined) return false;
    const [, stopped] = STOP.exec(line) ?? REMOVE.exec(line) ?? [];
    const [, network, action = ""] = CONNECT.exec(line) ?? [];
    const forward = (): Promise<IncomingMessage> => forwardRequest(engine, incoming, signal);
    let upstream: IncomingMessage | undefined;
    if (started !== undefined) {
      upstream = await attachments.start(unescape(started), forward);
      if (upstream.statusCode === 204)
        await waitUntilAttached(this.#deps, `/containers/${started}`, signal);
    } else if (stopped !== undefined) upstream = await attachments.stop(unescape(stopped), forward);
    else if (network !== undefined)
      upstream = await this.#connect(attachments, unescape(network), action, incoming, signal);
    if (upstream) await forwardResponse(upstream, response, signal);
    else {
      writeVersionHeaders(response);
      response.end();
    }
    return true;
  }

  async #create(
    attachments: ContainerAttachments | undefined,
    incoming: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    const { engine } = this.#deps;
    const bytes = await readBody(incoming, CONTAINERS.bytes);
    const json = jsonIn(bytes);
    await checkComposeCreate(this.#deps, json, signal);
    const doubts = await checkContainerVolumes(this.#deps, json, signal);
    const networked = attachments && (await this.#withNetworks(attachments, json, signal));
    const warnings = [...doubts, ...(networked?.warnings ?? [])];
    const upstream = await forwardRequest(engine, incoming, signal, {
      body: networked?.body ?? bytes,
    });
    if (warnings.length > 0 && upstream.statusCode === 201)
      await forwardChanged(engine, upstream, response, (text) => withWarnings(text, warnings));
    else await forwardResponse(upstream, response, signal);
  }

  /** Replaces the ids of swarm networks, because the engine knows those networks only by name. */
  async #withNetworks(
    attachments: ContainerAttachments,
    body: Json,
    signal: AbortSignal,
  ): Promise<{ readonly body?: Buffer; readonly warnings: readonly string[] }> {
    const names = new Map<string, string>();
    const labels = Object.entries(membersOf(fieldOf(body, "labels")));
    const texts = Object.fromEntries(labels.map(([key, value]) => [key, textOf(value)]));
    const warnings = [...labelWarnings("container", texts)];
    for (const reference of referencedNetworks(body)) {
      const found = await this.#find(reference, signal);
      if (mayBeOverlay(found)) warnings.push(...overlayWarnings(body, reference));
      const mayBeId = !found && SWARM_ID.test(reference);
      const name = mayBeId ? await attachments.networkName(reference) : found?.swarm && found.name;
      if (name !== undefined && name !== reference) names.set(reference, name);
    }
    if (names.size === 0) return { warnings };
    return { body: Buffer.from(stringifyJson(withNetworkNames(body, names))), warnings };
  }

  /** Connects or disconnects. Returns the engine's response if the request concerns no overlay. */
  async #connect(
    attachments: ContainerAttachments,
    reference: string,
    action: string,
    incoming: IncomingMessage,
    signal: AbortSignal,
  ): Promise<IncomingMessage | undefined> {
    const body = await readBody(incoming, CONTAINERS.bytes);
    const json = jsonIn(body);
    const container = textOf(fieldOf(json, "container"));
    const found = await this.#find(reference, signal);
    const name = found?.name ?? reference;
    if (container !== "" && mayBeOverlay(found)) {
      if (action === "connect") {
        await attachments.connect(container, name, membersOf(fieldOf(json, "endpointconfig")));
        return undefined;
      }
      if (await attachments.disconnect(container, [name, reference, found?.id ?? name]))
        return undefined;
    }
    const { prefix } = splitVersion(incoming.url ?? "");
    const url = `${prefix}/networks/${encodeURIComponent(found?.swarm ? name : reference)}/${action}`;
    return forwardRequest(this.#deps.engine, incoming, signal, { url, body });
  }

  /** Returns undefined for an unknown network, which on a worker may still exist in the swarm. */
  async #find(reference: string, signal: AbortSignal): Promise<NetworkMatch | undefined> {
    // Local networks must not wait for a leader.
    const local = (await this.#local.list("/networks", signal)).find(
      ({ id, name, carries }) => carries === undefined && [id, name].includes(reference),
    );
    if (local) return { id: local.id, name: local.name, local };
    try {
      return await findNetwork(this.#deps.control, this.#local, reference, signal);
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return undefined;
      throw error;
    }
  }
}

function mayBeOverlay(found: NetworkMatch | undefined): boolean {
  return !found?.local && (found?.swarm?.spec.driverConfig?.name ?? "overlay") === "overlay";
}

function withWarnings(text: string, warnings: readonly string[]): string {
  const created = jsonIn(Buffer.from(text));
  return stringifyJson({ ...created, Warnings: [created["Warnings"] ?? [], warnings].flat() });
}
