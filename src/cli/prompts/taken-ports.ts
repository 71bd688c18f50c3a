import { errorCodeOf, reasonOf } from "../../base/errors.ts";
import type { CommandContext } from "../command.ts";
import type { ServiceSpec } from "../engine-api/service.ts";
import { askOnTerminal } from "./confirm.ts";

export type Publisher = Pick<ServiceSpec, "Labels" | "EndpointSpec">;

/** The ports, such as "80/tcp", whose programs on one host the command stops first. */
export interface FreedPorts {
  readonly host: string;
  readonly ports: readonly string[];
}

export function freedQuery(freed: FreedPorts | undefined): Record<string, string | undefined> {
  return { freed: freed?.ports.join(), freedOn: freed?.host };
}

/** Describes the ports that the routing mesh would take from the hosts' programs. The texts begin with "port". */
export async function findTakenPorts(
  { client }: CommandContext,
  { Labels, EndpointSpec }: Publisher,
  freed?: FreedPorts,
): Promise<readonly string[]> {
  if (!EndpointSpec?.Ports?.length) return [];
  const spec = { Labels, EndpointSpec, TaskTemplate: { ContainerSpec: {} } };
  try {
    return await client.post<string[]>("/swarm/check-ports", spec, { query: freedQuery(freed) });
  } catch (error) {
    // Docker and earlier releases cannot tell.
    if (
      reasonOf(error) === "unknownRoute" ||
      ["notFound", "permissionDenied"].includes(errorCodeOf(error))
    )
      return [];
    throw error;
  }
}

/** Asks on a terminal. A script gets the daemon's warning when it writes the service. */
export async function confirmTakenPorts(
  context: CommandContext,
  specs: readonly Publisher[],
): Promise<void> {
  if (!context.ask) return;
  const taken = (await Promise.all(specs.map((spec) => findTakenPorts(context, spec)))).flat();
  const lines = taken.map((text) => `WARNING: ${text}`);
  if (lines.length > 0) await askOnTerminal(context, lines, "Take these ports?");
}
