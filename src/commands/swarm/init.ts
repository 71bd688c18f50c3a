import { errorCodeOf, reasonOf } from "../../base/errors.ts";
import { ExitError } from "../../cli/exit.ts";
import { ok } from "../../base/result.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import type { Swarm, SwarmSpec } from "../../cli/engine-api/swarm.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import {
  countFlag,
  durationFlag,
  integerFlag,
  listFlag,
  switchFlag,
  textFlag,
} from "../../cli/flags/flag.ts";
import type { FlagValues } from "../../cli/flags/parse-flags.ts";
import { ADDRESS_FLAGS, DEFAULT_LISTEN_ADDRESS } from "../../cli/flags/swarm-flags.ts";
import { labelFlags, withLabelFlags } from "../../cli/flags/label-flags.ts";
import { adviseAddress } from "../../cli/prompts/advise-address.ts";
import { askOnTerminal } from "../../cli/prompts/confirm.ts";
import { EXTERNAL_CA_FLAG, withCaFlags } from "./ca-config.ts";
import { printUnlockKey } from "./unlock-key.ts";
import { LABELS } from "../../model/labels/table.ts";
import { plainOverlaysWarning } from "../../model/labels/encryption.ts";
import { ENCRYPTED_OPTION } from "../../model/overlay-options.ts";
import { isPublicAddress } from "../../model/node/public-address.ts";
import { hostOf } from "../../base/notation/host-port.ts";
import type { Labels } from "../../model/labels/schema/label.ts";

const DEFAULT_SUBNET_SIZE = 24;

const FLAGS = {
  ...ADDRESS_FLAGS,
  taskHistoryLimit: integerFlag(
    "task-history-limit",
    "Finished tasks to keep for each slot of a service (default 5)",
  ),
  certExpiry: durationFlag(
    "cert-expiry",
    "Validity of node certificates, which are renewed automatically (default 2160h0m0s)",
  ),
  caCert: textFlag("ca-cert", "File of your own root certificate (PEM)", { takes: "file" }),
  caKey: textFlag("ca-key", "File of that root's private key (PEM)", { takes: "file" }),
  externalCa: EXTERNAL_CA_FLAG,
  dispatcherHeartbeat: durationFlag("dispatcher-heartbeat", "Node heartbeat interval (default 1s)"),
  autolock: switchFlag("autolock", "Require an unlock key to restart a manager, and print the key"),
  forceNewCluster: switchFlag(
    "force-new-cluster",
    "Make this node the only manager of a swarm that lost its quorum, keeping its state",
  ),
  yes: switchFlag("yes", "Do not ask before forcing a new cluster", { short: "y" }),
  defaultAddrPool: listFlag(
    "default-addr-pool",
    "IPv4 or IPv6 pool for networks, in CIDR form (default 10.0.0.0/8)",
    ok<string>,
  ),
  defaultAddrPoolMaskLength: countFlag(
    "default-addr-pool-mask-length",
    "Prefix length of IPv4 subnets from the pool (default 24)",
  ),
  dataPathPort: countFlag(
    "data-path-port",
    "UDP port for traffic between containers, 1024 to 49151 (default 4789)",
  ),
  maxSnapshots: countFlag("max-snapshots", "Old Raft snapshots to keep (default 0)"),
  snapshotInterval: countFlag(
    "snapshot-interval",
    "Log entries between Raft snapshots (default 10000)",
  ),
  ...labelFlags("cluster", "create"),
} as const;

export const init = defineCommand({
  name: "init",
  usage: "[OPTIONS]",
  summary: "Start a new swarm with this node as its first manager",
  details:
    "This node becomes a manager and also runs tasks. The output includes the command for " +
    "joining other nodes.",
  examples: [
    ["skein init", "Start a swarm on a machine with one address"],
    ["skein init --advertise-addr 192.168.1.10", "Choose the address that other nodes use"],
    ["skein init --advertise-addr eth1 --availability drain", "A manager that runs no services"],
    ["skein init --encrypt", "Encrypt all networks, for hosts with public addresses or behind NAT"],
    ["skein init --patience 2m", "Leave databases on a silent node for two minutes"],
    [
      "skein init --force-new-cluster",
      "Recover from a permanent loss of quorum, using this manager's state",
    ],
  ],
  seeAlso: [
    "skein join         join an existing swarm",
    "skein join-token   print the join commands again",
    "skein node ls      list the nodes of the swarm",
  ],
  isForOneHost: true,
  arity: { least: 0, most: 0 },
  flags: FLAGS,
  run: async (context, flags) => {
    const { client, stdout, program } = context;
    const forced = flags.forceNewCluster === true;
    if (forced) await refuseWithoutSwarm(client);
    const spec = await withCaFlags(context, initialSpec(flags), flags);
    const encrypts = LABELS.encrypt.read(spec.Labels);
    if (forced && encrypts !== undefined)
      refuse(
        `--force-new-cluster keeps the swarm's encryption: change it afterwards with '${program} swarm update --encrypt'`,
      );
    if (forced && flags.yes !== true) await confirmForcing(context);
    const nodeId = await client
      .post<string>("/swarm/init", initRequest(flags, spec))
      .catch((error: unknown) => (forced ? adviseAddress(error) : explainFailure(client, error)));
    if (forced) {
      stdout.write(forceNewClusterMessage(nodeId, program));
      if (flags.autolock === true) await printUnlockKey(context);
      return;
    }
    stdout.write(`Swarm initialized: current node (${nodeId}) is now a manager.\n\n`);

    const node = await client.get<Node>(`/nodes/${nodeId}`);
    const swarm = await client.get<Swarm>("/swarm");
    const address = node.ManagerStatus?.Addr ?? "";
    stdout.write(
      "To add a worker to this swarm, run the following command:\n\n" +
        `    ${program} join --token ${swarm.JoinTokens.Worker} ${address}\n\n` +
        `To add a manager to this swarm, run '${program} join-token manager' and follow the instructions.\n`,
    );
    if (flags.autolock === true) {
      stdout.write("\n");
      await printUnlockKey(context);
    }
    if (encrypts === true) await refusePlainIngress(client);
    if (encrypts === undefined && isPublicAddress(flags.dataPathAddr ?? hostOf(address)))
      context.stderr.write(`\n${plainOverlaysWarning("this node")}\n`);
  },
});

/** Docker's text for a second `init` recommends `leave`, which would erase the cluster. */
async function explainFailure(client: EngineClient, error: unknown): Promise<never> {
  const isRefused = errorCodeOf(error) === "unavailable" && reasonOf(error) !== "unreachable";
  const info = isRefused ? await client.get<Info>("/info").catch(() => undefined) : undefined;
  if (info?.Swarm?.LocalNodeState !== "active") return adviseAddress(error);
  const where = info.Swarm.ControlAvailable ? "" : " on a manager";
  throw new ExitError(
    `This node is already part of a swarm, and nothing was changed. To see its nodes${where}:\n  skein node ls`,
    undefined,
    { cause: error },
  );
}

/** Docker and earlier releases accept the label and ignore it. */
async function refusePlainIngress(client: EngineClient): Promise<void> {
  const { Options: options } = await client.get<{ Options?: Labels | null }>("/networks/ingress");
  if (options?.[ENCRYPTED_OPTION] !== undefined) return;
  refuse(
    "--encrypt: this daemon ignores the setting. Networks stay plain until it runs skeind 0.3.0 or newer",
  );
}

/** Outside a swarm, --force-new-cluster would create an empty cluster instead of recovering one. */
async function refuseWithoutSwarm(client: EngineClient): Promise<void> {
  const { Swarm: swarm } = await client.get<Info>("/info");
  if ((swarm?.LocalNodeState ?? "inactive") !== "inactive") return;
  refuse(
    "This node is not part of a swarm, so there is no state to recover. Run this on a manager " +
      "of the swarm that lost its quorum. To create a new swarm, omit --force-new-cluster.",
  );
}

/** The daemon refuses while it reaches a quorum, but cannot tell lost managers from unreachable ones. */
async function confirmForcing(context: CommandContext): Promise<void> {
  if (!context.ask) return;
  const { Name: host = context.client.host } = await context.client.get<Info>("/info");
  const warning = [
    `This makes ${host} the only manager, with the state that is on its disk.`,
    "If other managers still run out of its reach, this state replaces theirs when the network returns. To test a copied disk, keep it on an isolated network.",
  ];
  await askOnTerminal(context, warning, "Force a new cluster?");
}

function forceNewClusterMessage(nodeId: string, program: string): string {
  return `This node (${nodeId}) is now the only manager of its swarm.

Services, secrets, nodes and keys come from this node's state. Workers reconnect automatically; tasks
of lost nodes start elsewhere. The other managers were removed: any that return become workers.

To list the remaining nodes, run '${program} node ls'. To have three managers again, run
'${program} node promote NODE NODE', or '${program} join-token manager' for new machines.
To remove lost machines, run '${program} node rm NODE'.
`;
}

function initRequest(flags: FlagValues<typeof FLAGS>, spec: SwarmSpec): unknown {
  return {
    ListenAddr: flags.listenAddr ?? DEFAULT_LISTEN_ADDRESS,
    AdvertiseAddr: flags.advertiseAddr ?? "",
    DataPathAddr: flags.dataPathAddr ?? "",
    DataPathPort: flags.dataPathPort ?? 0,
    ForceNewCluster: flags.forceNewCluster ?? false,
    Spec: spec,
    AutoLockManagers: flags.autolock ?? false,
    Availability: flags.availability ?? "",
    DefaultAddrPool: flags.defaultAddrPool ?? [],
    SubnetSize: flags.defaultAddrPoolMaskLength ?? DEFAULT_SUBNET_SIZE,
  };
}

/** Includes only explicit settings. The daemon fills in the defaults. */
function initialSpec(flags: FlagValues<typeof FLAGS>): SwarmSpec {
  const { taskHistoryLimit, maxSnapshots, snapshotInterval, dispatcherHeartbeat, certExpiry } =
    flags;
  const labels = withLabelFlags(undefined, flags);
  return {
    ...(labels && { Labels: labels }),
    Orchestration:
      taskHistoryLimit === undefined ? {} : { TaskHistoryRetentionLimit: taskHistoryLimit },
    Raft: {
      ...(snapshotInterval !== undefined && { SnapshotInterval: snapshotInterval }),
      ...(maxSnapshots !== undefined && { KeepOldSnapshots: maxSnapshots }),
    },
    Dispatcher: dispatcherHeartbeat === undefined ? {} : { HeartbeatPeriod: dispatcherHeartbeat },
    CAConfig: certExpiry === undefined ? {} : { NodeCertExpiry: certExpiry },
    EncryptionConfig: { AutoLockManagers: flags.autolock ?? false },
  };
}
