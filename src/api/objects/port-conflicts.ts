import {
  PortConfig_PublishMode,
  makeFindListenersRequest,
  type PortConfig,
  type ServiceSpec,
  type Listener,
} from "../../model/generated/types.ts";
import { publicationOf, type Publication } from "../../model/labels/restricted-ports.ts";
import { portConflicts } from "../../model/node/listeners.ts";
import { ControlService, OverlaysService } from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { arrayOf, returns, stringParameter } from "../description/operation.ts";
import { json, type ApiRequest, type ApiRoute } from "../http/request.ts";
import { TEXT } from "../json/codec/schema.ts";
import { serviceSpec } from "../json/service-spec/service-spec-json.ts";
import { ignoreUnimplemented } from "../swarm/old-leader.ts";

/** True if the caller is about to stop the program, so that its port is no conflict. */
export type IsFreed = (host: string, listener: Listener) => boolean;

export const FREED_QUERY = {
  freed: stringParameter("Ports whose programs are about to stop, such as 80/tcp,443/tcp."),
  freedOn: stringParameter("The name of their host."),
};

export function freedBy(query: ApiRequest["query"]): IsFreed {
  const freed = query.get("freed")?.split(",") ?? [];
  return (host, { port, protocol }) =>
    host === query.get("freedOn") && freed.includes(`${port}/${protocol}`);
}

export const CHECK_PORTS_ROUTE: ApiRoute = {
  method: "POST",
  path: "/swarm/check-ports",
  access: "read service",
  summary: "List the hosts' programs whose ports a service would take. Not part of Docker's API.",
  query: FREED_QUERY,
  accepts: serviceSpec.schema,
  answers: returns(
    "One text for each port, at most 10.",
    arrayOf(() => TEXT),
  ),
  handle: async ({ control, signal, query, json: readBody }) => {
    const { labels, ports: all } = publicationOf(serviceSpec.read(await readBody(), ""));
    const { services } = await control(ControlService.ListServices, {}, signal);
    const taken = services.flatMap(({ spec }) => publicationOf(spec).ports);
    const ports = all.filter(({ publishMode }) => publishMode === PortConfig_PublishMode.INGRESS);
    const isFreed = freedBy(query);
    return json(await conflictsOfNewPorts(control, { labels, ports }, taken, signal, isFreed));
  },
};

/** Names the hosts' programs that listen on the ports which `spec` publishes and `before` does not. */
export async function findPortConflicts(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
  isFreed?: IsFreed,
): Promise<readonly string[]> {
  const { ports } = publicationOf(before);
  return (await conflictsOfNewPorts(control, publicationOf(spec), ports, signal, isFreed)).map(
    (text) => `${text}. Stop the program, or publish another port`,
  );
}

async function conflictsOfNewPorts(
  control: ControlCall,
  { labels, ports: all }: Publication,
  published: readonly PortConfig[],
  signal: AbortSignal,
  isFreed: IsFreed = () => false,
): Promise<readonly string[]> {
  const keyOf = ({ publishedPort, protocol }: PortConfig): string => `${publishedPort}/${protocol}`;
  const kept = new Set(published.map(keyOf));
  const ports = all.filter((port) => port.publishedPort !== 0 && !kept.has(keyOf(port)));
  if (ports.length === 0) return [];
  const request = makeFindListenersRequest({ hostPorts: ports.map((each) => each.publishedPort) });
  const found = await control(OverlaysService.FindListeners, request, signal).catch(
    ignoreUnimplemented,
  );
  const namespaces = (found?.namespaces ?? []).map((each) => ({
    ...each,
    listeners: each.listeners.filter((listener) => !isFreed(each.nodeName, listener)),
  }));
  return portConflicts({ labels, ports }, namespaces);
}
