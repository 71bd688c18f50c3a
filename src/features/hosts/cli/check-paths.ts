import { errorCodeOf } from "../../../base/errors.ts";
import type { EngineClient } from "../../../cli/client/client.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { NetworkResource, NodeFindings } from "../../../cli/engine-api/network.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { pathProblems } from "../core/nodes.ts";

const CLEANUP_MS = 10_000;
/** Without replicas, the image is never pulled. */
const IDLE_SERVICE = {
  Name: "skein-network-check",
  TaskTemplate: { ContainerSpec: { Image: "none" } },
  Mode: { Replicated: { Replicas: 0 } },
  EndpointSpec: { Ports: [{ TargetPort: 9 }] },
};

/** Runs `network check`. Returns the problems of the tunnels to and from the nodes `ids`, one per line. */
export async function checkPaths(
  client: EngineClient,
  ids: readonly string[],
): Promise<string | undefined> {
  const nodes = await client.get<Node[]>("/nodes");
  for (const { Id, Driver } of await client.get<NetworkResource[]>("/networks")) {
    if (Driver !== "overlay") continue;
    const results = await client.post<NodeFindings[]>(`/networks/${Id}/check`, {});
    const problems = pathProblems(results, nodes, ids);
    if (problems.length > 0) return problems.join("\n");
  }
  return undefined;
}

/** A node without tasks has a tunnel to check only while some service publishes a port. */
export async function withPublishedPort(
  { client, clock }: CommandContext,
  work: () => Promise<void>,
): Promise<void> {
  const networks = await client.get<{ readonly Ingress?: boolean }[]>("/networks");
  if (!networks.some(({ Ingress }) => Ingress)) return work();
  await client.post("/services/create", IDLE_SERVICE).catch((error: unknown) => {
    if (errorCodeOf(error) !== "alreadyExists") throw error;
  });
  try {
    await work();
  } finally {
    await withDeadline(clock, CLEANUP_MS, new AbortController().signal, (signal) =>
      client.sendAnyway("DELETE", `/services/${IDLE_SERVICE.Name}`, signal),
    );
  }
}
