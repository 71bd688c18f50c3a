import {
  PortConfig_PublishMode,
  type PortConfig,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { publicationOf, type Publication } from "../../model/labels/restricted-ports.ts";
import { portConflicts } from "../../model/node/listeners.ts";
import { ControlService, OverlaysService } from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { arrayOf, returns } from "../description/operation.ts";
import { json, type ApiRoute } from "../http/request.ts";
import { TEXT } from "../json/codec/schema.ts";
import { serviceSpec } from "../json/service-spec/service-spec-json.ts";
import { ignoreUnimplemented } from "../swarm/old-leader.ts";

export const CHECK_PORTS_ROUTE: ApiRoute = {
  method: "POST",
  path: "/swarm/check-ports",
  access: "read service",
  summary: "List the hosts' programs whose ports a service would take. Not part of Docker's API.",
  accepts: serviceSpec.schema,
  answers: returns(
    "One text for each port, at most 10.",
    arrayOf(() => TEXT),
  ),
  handle: async ({ control, signal, json: readBody }) => {
    const { labels, ports: all } = publicationOf(serviceSpec.read(await readBody(), ""));
    const { services } = await control(ControlService.ListServices, {}, signal);
    const taken = services.flatMap(({ spec }) => publicationOf(spec).ports);
    const ports = all.filter(({ publishMode }) => publishMode === PortConfig_PublishMode.INGRESS);
    return json(await conflictsOfNewPorts(control, { labels, ports }, taken, signal));
  },
};

/** Names the hosts' programs that listen on the ports which `spec` publishes and `before` does not. */
export async function findPortConflicts(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { ports } = publicationOf(before);
  return (await conflictsOfNewPorts(control, publicationOf(spec), ports, signal)).map(
    (text) => `${text}. Stop the program, or publish another port`,
  );
}

async function conflictsOfNewPorts(
  control: ControlCall,
  { labels, ports: all }: Publication,
  published: readonly PortConfig[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const keyOf = ({ publishedPort, protocol }: PortConfig): string => `${publishedPort}/${protocol}`;
  const kept = new Set(published.map(keyOf));
  const ports = all.filter((port) => port.publishedPort !== 0 && !kept.has(keyOf(port)));
  if (ports.length === 0) return [];
  const request = { hostPorts: ports.map(({ publishedPort }) => publishedPort), taskIds: [] };
  const found = await control(OverlaysService.FindListeners, request, signal).catch(
    ignoreUnimplemented,
  );
  return portConflicts({ labels, ports }, found?.namespaces ?? []);
}
