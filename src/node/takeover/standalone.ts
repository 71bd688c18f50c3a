import { errorCodeOf, ignoreNotFound, messageOf } from "../../base/errors.ts";
import { usesReservation, withoutReservation } from "../../model/labels/reservation.ts";
import { TASK_ID_LABEL } from "../../worker/engine/docker/docker-events.ts";
import type { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { Endpoint } from "../../worker/engine/standalone/container-endpoints.ts";

/** A standalone container's place on an overlay, which it loses when its host switches. */
export interface Attachment extends Endpoint {
  readonly containerId: string;
  readonly name: string;
}

/**
 * Lists those of running containers, whether Docker or Skein has made them. A stopped container is
 * listed if Skein attached it: it refers to a bridge that a hand-back removes.
 */
export async function listAttachments(
  engine: DockerHttp,
  signal: AbortSignal,
): Promise<readonly Attachment[]> {
  const networks = (await engine.call({ path: "/networks" }, signal)).items();
  const overlays = networks.filter((each) => each.at("Scope").text() === "swarm");
  const names = new Set(overlays.map((each) => each.at("Name").text()));
  const found: Attachment[] = [];
  for (const listed of (await engine.call({ path: "/containers/json?all=true" }, signal)).items()) {
    if (listed.at("Labels", TASK_ID_LABEL).exists) continue;
    const containerId = listed.at("Id").text();
    const path = `/containers/${containerId}/json`;
    const container = await engine.call({ path }, signal).catch(ignoreNotFound);
    const isRunning = container?.at("State", "Running").isTrue() === true;
    for (const [network, endpoint] of container?.at("NetworkSettings", "Networks").entries() ??
      []) {
      if (!(isRunning && names.has(network)) && !usesReservation(endpoint.fields())) continue;
      const { IPAMConfig, Aliases, Links, DriverOpts } = withoutReservation(endpoint.fields());
      const name = container?.at("Name").text().slice(1) ?? containerId;
      found.push({
        containerId,
        name,
        network,
        settings: { IPAMConfig, Aliases, Links, DriverOpts },
      });
    }
  }
  return found;
}

export interface Connector {
  connect(attachment: Attachment): Promise<unknown>;
  disconnect(attachment: Attachment): Promise<unknown>;
}

export function engineConnector(engine: DockerHttp, signal: AbortSignal): Connector {
  const post = ({ network, containerId }: Attachment, action: string, fields: object) => {
    const path = `/networks/${encodeURIComponent(network)}/${action}`;
    return engine.call(
      { method: "POST", path, body: { Container: containerId, ...fields } },
      signal,
    );
  };
  return {
    connect: (each) => post(each, "connect", { EndpointConfig: each.settings }),
    disconnect: (each) => post(each, "disconnect", { Force: true }),
  };
}

/** Errors that another attempt would repeat: the container or network is gone, or not attachable. */
const REFUSALS: readonly string[] = ["notFound", "permissionDenied"];

/** Returns a line for each attachment. A refused one does not block the others. */
export async function reconnect(
  attachments: readonly Attachment[],
  connector: Connector,
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const each of attachments) {
    // An endpoint that remains has lost its address to the hold. Usually there is none.
    await connector.disconnect(each).catch(() => undefined);
    try {
      await connector.connect(each);
      lines.push(`Connected ${each.name} to ${each.network}`);
    } catch (error) {
      if (!REFUSALS.includes(errorCodeOf(error))) throw error;
      lines.push(`Cannot connect ${each.name} to ${each.network}: ${messageOf(error)}`);
    }
  }
  return lines;
}
