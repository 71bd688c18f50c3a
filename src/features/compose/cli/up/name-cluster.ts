import type { CommandContext } from "../../../../cli/command.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { NULL_OUTPUT } from "../../../../cli/progress/wait.ts";

/** Names the target on stderr, except to a script that has named the host itself. */
export async function nameCluster(
  context: CommandContext,
  project: string,
  isPlan: boolean,
): Promise<void> {
  const { client, stdout, stderr } = context;
  if (stdout === NULL_OUTPUT || !(context.ask || stderr.isTerminal || client.cluster)) return;
  const name = client.cluster ? ` "${client.cluster.name}"` : "";
  const target = (await client.identifiesAsSkein())
    ? `the cluster${name} at ${client.host}`
    : `${client.host}, which does not identify as Skein. To select a cluster, run "skein connect USER@HOST"`;
  const action = isPlan ? `Comparing ${project} with` : `Deploying ${project} to`;
  stderr.write(`${escapeForTerminal(stderr, `${action} ${target}`)}\n`);
}
