import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import type { Swarm } from "../../cli/engine-api/swarm.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { updateSwarm } from "../../cli/client/update-swarm.ts";

export const joinToken = defineCommand({
  name: "join-token",
  usage: "[OPTIONS] (worker|manager)",
  summary: "Print or rotate the join tokens",
  details:
    "Rotation invalidates the old token but does not affect nodes that have already joined. " +
    "Anyone with the manager token can take over the swarm.",
  examples: [
    ["skein join-token worker", "Print the command that adds a worker"],
    ["skein join-token --rotate manager", "Replace a token that leaked"],
    ["skein join-token -q worker", "Print only the token, for a script"],
  ],
  seeAlso: ["skein join   use a token, on the machine that joins"],
  arity: { least: 1, most: 1 },
  flags: {
    rotate: switchFlag("rotate", "Replace the token with a new one first"),
    quiet: switchFlag("quiet", "Print only the token", { short: "q" }),
  },
  run: async (context, { rotate = false, quiet = false }, [role = ""]) => {
    const { client, stdout } = context;
    if (role !== "worker" && role !== "manager") {
      refuse(`unknown role ${role}: use "worker" or "manager"`);
    }
    if (rotate) {
      const { Spec: spec, Version: version } = await client.get<Swarm>("/swarm");
      await updateSwarm(context, version, spec, role);
      if (!quiet) stdout.write(`Successfully rotated ${role} join token.\n\n`);
    }
    const { JoinTokens: tokens } = await client.get<Swarm>("/swarm");
    const token = role === "worker" ? tokens.Worker : tokens.Manager;
    if (quiet) stdout.write(`${token}\n`);
    else await printJoinCommand(context, role, token);
  },
});

async function printJoinCommand(
  { client, stdout, program }: CommandContext,
  role: string,
  token: string,
): Promise<void> {
  const { Swarm: swarm } = await client.get<Info>("/info");
  const self = await client.get<Node>(`/nodes/${swarm?.NodeID ?? ""}`);
  const address = self.ManagerStatus?.Addr;
  if (address === undefined) {
    refuse(
      `this node has no manager address yet: wait until it is promoted, or use '${program} join-token -q ${role}'`,
    );
  }
  stdout.write(
    `To add a ${role} to this swarm, run the following command:\n\n` +
      `    ${program} join --token ${token} ${address}\n\n`,
  );
}
