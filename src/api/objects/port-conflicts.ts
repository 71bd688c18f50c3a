import type { PortConfig, ServiceSpec } from "../../model/generated/types.ts";
import { publicationOf } from "../../model/labels/restricted-ports.ts";
import { portConflicts } from "../../model/node/listeners.ts";
import { OverlaysService } from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { ignoreUnimplemented } from "../swarm/old-leader.ts";

/** Names the hosts' programs that listen on the ports which `spec` publishes and `before` does not. */
export async function findPortConflicts(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { labels, ports: all } = publicationOf(spec);
  const keyOf = ({ publishedPort, protocol }: PortConfig): string => `${publishedPort}/${protocol}`;
  const kept = new Set(publicationOf(before).ports.map(keyOf));
  const ports = all.filter((port) => port.publishedPort !== 0 && !kept.has(keyOf(port)));
  if (ports.length === 0) return [];
  const request = { hostPorts: ports.map(({ publishedPort }) => publishedPort), taskIds: [] };
  const found = await control(OverlaysService.FindListeners, request, signal).catch(
    ignoreUnimplemented,
  );
  return portConflicts({ labels, ports }, found?.namespaces ?? []).map(
    (text) => `${text}. Stop the program, or publish another port`,
  );
}
