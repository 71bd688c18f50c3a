import { portOf } from "../../base/notation/host-port.ts";
import { diagnose } from "../../worker/diagnosis/diagnose.ts";
import { probeHost } from "../../worker/doctor/probe-host.ts";
import { DOCKER_SOCKET } from "../../worker/socket/core/paths.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../cli/command.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";
import { countFlag, switchFlag, textFlag } from "../../cli/flags/flag.ts";
import { ADDRESS_FLAGS, DEFAULT_LISTEN_ADDRESS } from "../../cli/flags/swarm-flags.ts";
import { printListing, type ListingStyle } from "../../cli/format/listing.ts";
import { parseManagerAddress } from "../../cli/notation/node-address.ts";
import { checkNodes, type CheckRow } from "../../features/hosts/cli/check-nodes.ts";
import { ROLLING_FLAGS } from "../../features/hosts/cli/rolling.ts";

const STYLE: ListingStyle = {
  table: "{{.Check}}\t{{.State}}\t{{.Detail}}",
  headings: { Check: "CHECK", State: "STATE", Detail: "DETAIL" },
};
const NODES_STYLE: ListingStyle = {
  table: `{{.Node}}\t${STYLE.table}`,
  headings: { Node: "NODE", ...STYLE.headings },
};
const UNIX = "unix://";
const STATE_DIRECTORY = "/var/lib/skein";
const DATA_PATH_PORT = 4789;

export const doctor = defineCommand({
  name: "doctor",
  usage: "[OPTIONS] [HOST:PORT]",
  summary: "Check that this host is ready to join a swarm",
  details:
    "Checks the engine, tools, kernel modules, ports, clock, MTU and free disk space, and that " +
    "the manager at HOST:PORT is reachable. Run it as root; the daemon need not be running. " +
    "If the selected cluster is reached over SSH, it checks all nodes instead. Exits with 1 if a check fails.",
  examples: [
    ["skein doctor", "Check this host, or from your own machine all nodes"],
    ["skein doctor --all --quiet", "On a manager, list the problems of all nodes"],
    ["skein doctor 192.168.1.10:2377", "Also check the connection to a manager"],
  ],
  seeAlso: ["skein network check   test the overlay networks between nodes"],
  arity: { least: 0, most: 1 },
  flags: {
    dockerSocket: textFlag(
      "docker-socket",
      `Socket of the Docker Engine (default ${DOCKER_SOCKET})`,
    ),
    stateDir: textFlag("state-dir", `State directory of skeind (default ${STATE_DIRECTORY})`),
    listenAddr: ADDRESS_FLAGS.listenAddr,
    dataPathPort: countFlag(
      "data-path-port",
      `The swarm's UDP port for overlays (default ${DATA_PATH_PORT})`,
    ),
    all: switchFlag("all", "Check all nodes over SSH"),
    ssh: ROLLING_FLAGS.ssh,
    quiet: switchFlag("quiet", "Show only warnings and failures", { short: "q" }),
    format: textFlag("format", "Print with a Go template, or json"),
  },
  run: async (context, flags, [manager]) => {
    const { client, interrupt } = context;
    const isForOne = [
      manager,
      flags.dockerSocket,
      flags.stateDir,
      flags.listenAddr,
      flags.dataPathPort,
    ].some((each) => each !== undefined);
    if (flags.all ?? (flags.ssh !== undefined || (client.host.startsWith("ssh://") && !isForOne))) {
      if (isForOne)
        refuse(
          "--all and --ssh use the cluster's settings: omit the address, the paths and the ports",
        );
      report(context, await checkNodes(context, flags.ssh), NODES_STYLE, flags);
      return;
    }
    const { dataPathPort = DATA_PATH_PORT, listenAddr = DEFAULT_LISTEN_ADDRESS } = flags;
    if (dataPathPort < 1024 || dataPathPort > 49_151) {
      refuse(`invalid --data-path-port ${dataPathPort}: use a port from 1024 to 49151`);
    }
    if (!client.host.startsWith(UNIX)) {
      refuse(
        `doctor cannot check ${client.host}: run it on that host, with a unix:// address in --host`,
      );
    }
    const options = {
      daemonSocket: client.host.slice(UNIX.length),
      dockerSocket: flags.dockerSocket ?? DOCKER_SOCKET,
      stateDirectory: flags.stateDir ?? STATE_DIRECTORY,
      clusterPort: Number(portOf(listenAddr)),
      dataPathPort,
      managerAddress: manager === undefined ? undefined : orRefuse(parseManagerAddress(manager)),
    };
    const facts = await probeHost(options, interrupt).catch((error: unknown) => {
      throw interrupt.aborted ? new ExitError("", EXIT.interrupted) : error;
    });
    const rows = diagnose(facts).map(({ check, state, detail }) => ({
      Check: check,
      State: state,
      Detail: detail,
    }));
    report(context, rows, STYLE, flags);
  },
});

function report(
  { stdout }: CommandContext,
  all: readonly Omit<CheckRow, "Node">[],
  style: ListingStyle,
  { quiet = false, format }: { readonly quiet?: boolean; readonly format?: string },
): void {
  const rows = all.filter(({ State }) => !quiet || State !== "ok");
  if (rows.length > 0) printListing(stdout, rows, style, format);
  const count = rows.filter(({ State }) => State === "failed").length;
  if (count > 0) refuse(count === 1 ? "1 problem found" : `${count} problems found`);
}
