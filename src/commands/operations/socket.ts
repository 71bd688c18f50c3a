import { DOCKER_SOCKET, MOVED_SOCKET } from "../../worker/socket/core/paths.ts";
import {
  checkSocket,
  returnSocket,
  takeSocket,
  type SocketDeps,
} from "../../worker/socket/socket-move.ts";
import { restartSocketUsers } from "../../worker/socket/socket-users.ts";
import {
  defineCommand,
  entryOf,
  refuse,
  type CommandContext,
  type CommandGroup,
} from "../../cli/command.ts";
import { switchFlag } from "../../cli/flags/flag.ts";

const RESTARTS =
  "Restarts skeind and the standalone containers that mount the socket, but not the engine.";

const FLAGS = {
  noRestart: switchFlag("no-restart", "Do not restart the containers that mount the socket"),
};

/** Refuses a remote daemon, because the steps change the host of this process. */
function socketDeps({ client, stdout, interrupt }: CommandContext): SocketDeps {
  if (!client.host.startsWith("unix://"))
    refuse(`cannot change the socket of ${client.host}: run this command on that host`);
  const report = (line: string): void => stdout.write(`${line}\n`);
  return { dockerSocket: DOCKER_SOCKET, report, signal: interrupt };
}

const take = defineCommand({
  name: "take",
  usage: "[OPTIONS]",
  summary: `Serve Skein's API at ${DOCKER_SOCKET}`,
  details:
    `Moves the engine's socket to ${MOVED_SOCKET}, also for later boots. ${RESTARTS} ` +
    "Needs root and systemd. 'skein takeover host' does this too. Run it again to repair the move.",
  examples: [["skein socket take", "Let 'docker service ls' and mounted sockets reach Skein"]],
  arity: { least: 0, most: 0 },
  flags: FLAGS,
  run: async (context, { noRestart = false }) => {
    const deps = socketDeps(context);
    const check = await checkSocket(deps);
    if (check.kind === "stays") refuse(check.advice);
    await takeSocket(deps);
    if (!noRestart) await restartSocketUsers(deps);
  },
});

const giveBack = defineCommand({
  name: "return",
  usage: "[OPTIONS]",
  summary: `Give ${DOCKER_SOCKET} back to the Docker Engine`,
  details: `${RESTARTS} Needs root. 'skein handback host' and the removal of the Debian package do this too.`,
  examples: [["skein socket return", "Undo 'skein socket take'"]],
  arity: { least: 0, most: 0 },
  flags: FLAGS,
  run: async (context, { noRestart = false }) => {
    const deps = socketDeps(context);
    await returnSocket(deps);
    // A stopped engine has no containers to restart.
    if (!noRestart && (await checkSocket(deps)).kind !== "stays") await restartSocketUsers(deps);
  },
});

export const socket: CommandGroup = {
  name: "socket",
  summary: `Serve Skein's API at ${DOCKER_SOCKET}, or undo that`,
  commands: [take, giveBack].map(entryOf),
};
