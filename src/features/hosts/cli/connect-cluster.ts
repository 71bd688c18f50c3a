import { contextPaths } from "../../../cli/client/context.ts";
import { learnManagers } from "../../../cli/client/remote/learn-managers.ts";
import { connect as openClient } from "../../../cli/client/connect.ts";
import { defineCommand, orRefuse, refuse } from "../../../cli/command.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import { valueFlag } from "../../../cli/flags/flag.ts";
import {
  DEFAULT_CONTEXT,
  conflictingHost,
  contextHost,
  parseContextName,
  switchContext,
} from "./cluster-context.ts";
import { sshArgsOf } from "./logins.ts";

export const connect = defineCommand({
  name: "connect",
  usage: "[OPTIONS] [USER@]HOST[:PORT]",
  summary: "Select an existing cluster on this machine",
  details:
    "Logs in to a manager over SSH, and creates a context for skein and docker. Commands use another " +
    "manager while that one is down. Nothing changes on the hosts.",
  examples: [
    ["skein connect root@host1", "Use the cluster from a second laptop"],
    ["skein connect --name staging root@host4", "Add another cluster"],
  ],
  seeAlso: ["skein node add   create a cluster"],
  arity: { least: 1, most: 1 },
  flags: {
    name: valueFlag(
      "name",
      `Create or replace the context of this name (default: ${DEFAULT_CONTEXT})`,
      parseContextName,
      { takes: "name" },
    ),
  },
  run: async (context, flags, [login = ""]) => {
    orRefuse(sshArgsOf(login));
    const name = flags.name ?? DEFAULT_CONTEXT;
    const host = await contextHost(context, `ssh://${login}`);
    const former = await conflictingHost(context, flags.name, host);
    const replace = former?.startsWith("ssh://") ? `, or replace it with --name ${name}` : "";
    if (former)
      refuse(`The context "${name}" leads to ${former}. Choose a name with --name NAME${replace}`);
    const client = await openClient({ host }, context);
    try {
      if ((await client.get<Info>("/info")).Swarm?.ControlAvailable !== true)
        refuse(`${login} is no manager. Name one, or create a cluster: 'skein node add ${login}'`);
      await switchContext(context, name, host);
      await learnManagers(client, contextPaths(name, context).managers, host);
    } finally {
      client.close();
    }
  },
});
