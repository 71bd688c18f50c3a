import { errorCodeOf, ignoreNotFound } from "../../base/errors.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import { defineCommand } from "../../cli/command.ts";
import type { NetworkSummary } from "../../cli/engine-api/network.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { ExitError } from "../../cli/exit.ts";
import { servicePretty } from "../../cli/format/objects/service-pretty.ts";
import { servicePath } from "../../cli/client/services.ts";
import { INSPECT_FLAGS, inspection } from "../../cli/objects/inspection.ts";

export const inspect = defineCommand({
  name: "inspect",
  usage: "[OPTIONS] SERVICE [SERVICE...]",
  summary: "Display detailed information on one or more services",
  examples: [
    ["skein service inspect --pretty web", "Human-readable output, including the update status"],
    ["skein service inspect web", "Full details as JSON"],
    [
      "skein service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Image}}' web",
      "One value, for a script",
    ],
  ],
  seeAlso: [
    "skein service ps       list the tasks",
    "skein service update   change the specification",
  ],
  arity: { least: 1, most: Infinity },
  shortNames: { of: "service", in: "all" },
  flags: INSPECT_FLAGS,
  run: inspection(findService, async (found, { client, clock }) => {
    const context = { networkNames: await namesOfNetworks(client, found), nowMs: clock.wallMs() };
    return found.map((service) => servicePretty(service, context)).join("");
  }),
});

async function findService(client: EngineClient, name: string): Promise<Service> {
  try {
    return await client.get<Service>(servicePath(name), { insertDefaults: true });
  } catch (cause) {
    if (errorCodeOf(cause) !== "notFound") throw cause;
    throw new ExitError(`Error: no such service: ${name}`, undefined, { cause });
  }
}

/** Maps the IDs of the services' networks to names. Removed networks are omitted. */
async function namesOfNetworks(
  client: EngineClient,
  services: readonly Service[],
): Promise<ReadonlyMap<string, string>> {
  const networks = services.flatMap(({ Spec: spec }) => spec.TaskTemplate.Networks ?? []);
  const names = new Map<string, string>();
  for (const id of new Set(networks.map(({ Target: target }) => target))) {
    const network = await client
      .get<NetworkSummary>(`/networks/${id}`, { scope: "swarm" })
      .catch(ignoreNotFound);
    if (network) names.set(id, network.Name);
  }
  return names;
}
