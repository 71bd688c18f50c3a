import type { CommandContext } from "../command.ts";
import type { Info } from "../engine-api/system.ts";

/** True if a person is typing the command on another machine, and may have forgotten where it acts. */
export function mustNameCluster(context: CommandContext): boolean {
  return context.ask !== undefined && !context.client.host.startsWith("unix://");
}

/** Returns words such as "the cluster of host1 (ssh://root@192.0.2.1)". */
export function describeCluster({ client }: CommandContext, { Name: name }: Info): string {
  return name ? `the cluster of ${name} (${client.host})` : `the cluster at ${client.host}`;
}
