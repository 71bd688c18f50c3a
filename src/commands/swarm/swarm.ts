import { entryOf, type CommandGroup } from "../../cli/command.ts";
import { ca } from "./swarm-ca.ts";
import { init } from "./init.ts";
import { joinToken } from "./join-token.ts";
import { join } from "./join.ts";
import { leave } from "./leave.ts";
import { inspect } from "./swarm-inspect.ts";
import { update } from "./swarm-update.ts";
import { unlock, unlockKey } from "./unlock-key.ts";

/** Includes the top-level setup commands too, so that Docker's `swarm init` form works. */
export const swarm: CommandGroup = {
  name: "swarm",
  summary: "Manage the swarm, with the same subcommands as 'docker swarm'",
  commands: [ca, init, inspect, join, joinToken, leave, unlock, unlockKey, update].map(entryOf),
};
