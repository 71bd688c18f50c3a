import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { RestoreReport, WorkerReport } from "../../api/json/backup-json.ts";
import { readBackupFile } from "../../security/backup/backup-file.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../cli/command.ts";
import type { Swarm } from "../../cli/engine-api/swarm.ts";
import { switchFlag, textFlag } from "../../cli/flags/flag.ts";
import { ADDRESS_FLAGS } from "../../cli/flags/swarm-flags.ts";
import { parseManagerAddress } from "../../cli/notation/node-address.ts";
import { adviseAddress } from "../../cli/prompts/advise-address.ts";
import { printUnlockKey } from "../swarm/unlock-key.ts";
import {
  KEY_FILE_FLAG,
  passphraseHeaders,
  readPassphrase,
} from "../../cli/prompts/backup-passphrase.ts";
import { AT_FLAG, pinAtFlag } from "../../features/backups/cli/point-in-time.ts";
import { rehearse, type RehearsalOptions } from "../../features/backups/cli/rehearse.ts";
import { restoreFrom } from "../../features/backups/cli/restore-from.ts";
import { restoreOnHosts } from "../../features/backups/cli/restore-hosts.ts";
import { NETWORK_FLAGS } from "../../features/hosts/cli/add-hosts.ts";
import { withShells } from "../../features/hosts/cli/host-shell.ts";
import type { Info } from "../../cli/engine-api/system.ts";
import { NO_VOLUMES } from "./backup.ts";
import { confirmCopyStart } from "../advice/rehearsal.ts";
import { awaitClaim } from "../../features/backups/cli/await-claim.ts";

const ONE_SOURCE = "give either a FILE or --from LOCATION";

export const restore = defineCommand({
  name: "restore",
  usage: "[OPTIONS] [FILE | [USER@]HOST[:PORT]...]",
  summary: "Create a swarm from a backup",
  details:
    "With --adopt, --from and hosts, it installs Skein on them over SSH, and restores the state, the " +
    "images and the volumes. Each host takes the place of the lost node with its name. Without hosts, " +
    "it restores on the selected machine, which becomes the only manager. Without --adopt, the result " +
    "is a second cluster that starts all services again. With --from, it continues if it is repeated.",
  examples: [
    [
      "skein restore --adopt --from /mnt/backups --key-file ../backup.key root@a root@b root@c",
      "Recover from the loss of all hosts",
    ],
    [
      "skein restore --rehearse root@spare --from /mnt/backups --key-file ../backup.key",
      "Prove that the backups work",
    ],
    ["skein restore --adopt --dry-run swarm.backup", "List the workers that can be adopted"],
    ["skein restore --adopt swarm.backup", "Recover from the loss of all managers"],
    ["skein restore --availability drain swarm.backup", "Test a backup without starting tasks"],
  ],
  seeAlso: [
    "skein swarm export   write a state file",
    "skein swarm rejoin   give a worker the new manager's address",
  ],
  isForOneHost: true,
  arity: { least: 0, most: 100 },
  flags: {
    from: textFlag("from", 'Restore from this location of "skein backup" instead of a file'),
    keyFile: KEY_FILE_FLAG,
    credentialsFile: textFlag(
      "credentials-file",
      "File with the storage's credentials (default for S3: the AWS_* variables)",
      { takes: "file" },
    ),
    at: AT_FLAG,
    noVolumes: switchFlag("no-volumes", "Restore the volumes later, when more hosts have joined"),
    adopt: switchFlag("adopt", "Take over the workers that still run, and keep their containers"),
    rehearse: switchFlag(
      "rehearse",
      "Prove the backups on a spare host, without starting a service",
    ),
    keep: switchFlag("keep", "With --rehearse: keep the restored copy's state on that host"),
    dryRun: switchFlag("dry-run", "Print the outcome without changing anything"),
    advertiseAddr: ADDRESS_FLAGS.advertiseAddr,
    dataPathAddr: ADDRESS_FLAGS.dataPathAddr,
    listenAddr: ADDRESS_FLAGS.listenAddr,
    availability: ADDRESS_FLAGS.availability,
    interface: NETWORK_FLAGS.interface,
    openPorts: NETWORK_FLAGS.openPorts,
    encrypt: switchFlag(
      "encrypt",
      "With hosts: false accepts public addresses in a cluster without encryption",
    ),
    yes: switchFlag("yes", "Do not ask for confirmation", { short: "y" }),
  },
  run: async (context, flags, operands) => {
    const { from, keyFile, credentialsFile, at: typedAt, noVolumes, yes, ...others } = flags;
    const at = from === undefined ? typedAt : pinAtFlag(context, typedAt);
    const { interface: name, encrypt, openPorts, rehearse: isRehearsal, keep, ...query } = others;
    const { client, folder, stdout } = context;
    const [file, ...more] = operands;
    const printer = (nextSteps: readonly string[]) => (on: CommandContext, report: RestoreReport) =>
      printReport(on, report, query, nextSteps);
    const source = { keyFile, credentialsFile, at, noVolumes, yes, query };
    const onHosts = { ...source, interface: name, encrypt, openPorts };
    if (isRehearsal === true)
      return rehearseOn(context, { ...onHosts, keep: keep === true }, from, operands);
    if (keep) refuse("--keep needs --rehearse");
    if (from !== undefined && file !== undefined) {
      if (!file.includes("@") && context.exists(resolve(folder, file))) refuse(ONE_SOURCE);
      checkHostFlags(query);
      const options = { ...onHosts, from, printReport: printer([]) };
      return withShells(context, (open) => restoreOnHosts(context, open, options, operands));
    }
    if ((name ?? encrypt) !== undefined) refuse("--interface and --encrypt need --from and hosts");
    if (openPorts !== undefined) refuse("--open-ports needs --from and hosts");
    const isIdle = query.dryRun === true || (query.availability ?? "active") !== "active";
    const confirm = async (): Promise<void> => {
      if (query.adopt !== true && !isIdle && yes !== true) await confirmCopy(context);
    };
    const print = printer([
      `To add managers, run '${context.program} node add root@HOST root@HOST'.`,
      ...(query.adopt === true
        ? [`To remove lost machines, run '${context.program} node rm NODE'.`]
        : []),
    ]);
    if (from !== undefined)
      return restoreFrom(context, { ...source, from, printReport: print }, confirm);
    if (file === undefined || more.length > 0) refuse(ONE_SOURCE);
    refuseVolumeName(folder, file, at);
    if ((credentialsFile ?? at ?? noVolumes) !== undefined)
      refuse("--credentials-file, --at and --no-volumes need --from");
    await confirm();
    const headers = passphraseHeaders(await readPassphrase(context, keyFile));
    const upload = readBackupFile(resolve(folder, file));
    const report = await client
      .post<RestoreReport>("/swarm/restore", undefined, { query, headers, upload })
      .catch(adviseAddress);
    await print(context, report);
    stdout.write(`\n${NO_VOLUMES}\n`);
  },
});

function refuseVolumeName(folder: string, file: string, at: string | undefined): void {
  const time = at === undefined ? "" : ` --at "${at}"`;
  if (/^[\w-]+$/.test(file) && file !== "-" && !existsSync(resolve(folder, file)))
    refuse(
      `Cannot read the backup: there is no file ${file}. This command restores a whole cluster. To restore a volume:\n  skein volume restore ${file}${time}`,
    );
}

function rehearseOn(
  context: CommandContext,
  options: Omit<RehearsalOptions, "from">,
  from: string | undefined,
  [login, ...more]: readonly string[],
): Promise<void> {
  if (from === undefined || login === undefined || more.length > 0)
    refuse("--rehearse needs one spare host and the backups: --rehearse root@HOST --from LOCATION");
  if (options.query["adopt"] === true || options.noVolumes === true)
    refuse("--rehearse restores everything: omit --adopt and --no-volumes");
  if (options.openPorts === true) refuse("--rehearse needs no open port: omit --open-ports");
  checkNoAddresses(options.query);
  return withShells(context, (open) => rehearse(context, open, { ...options, from }, login));
}

function checkHostFlags(query: Readonly<Record<string, string | boolean | undefined>>): void {
  if (query["adopt"] !== true)
    refuse(
      `${ONE_SOURCE}. With --from, the operands are new hosts for the lost cluster, which needs --adopt. For a test, add --rehearse`,
    );
  checkNoAddresses(query);
}

function checkNoAddresses(query: RehearsalOptions["query"]): void {
  if (Object.keys(ADDRESS_FLAGS).some((key) => query[key] !== undefined))
    refuse("with hosts, omit --availability and the addresses. --interface selects a network");
}

/** In a swarm, the daemon refuses the restore, and a question would only alarm. */
async function confirmCopy(context: CommandContext): Promise<void> {
  if (!context.ask) return;
  const { Name: host = context.client.host, Swarm: swarm } =
    await context.client.get<Info>("/info");
  if (swarm?.LocalNodeState !== "inactive") return;
  const advice =
    "To rehearse without them, add --availability drain. To replace the original, add --adopt.";
  await confirmCopyStart(context, host, advice);
}

async function printReport(
  context: CommandContext,
  report: RestoreReport,
  query: { readonly dryRun?: boolean | undefined; readonly adopt?: boolean | undefined },
  nextSteps: readonly string[],
): Promise<void> {
  const { client, stdout, stderr, program } = context;
  const source = `the backup of ${report.BackupCreatedAt}`;
  stdout.write(
    query.dryRun === true
      ? `Dry run: ${source} can be restored. Nothing was changed.\n`
      : `Restored ${source}: current node (${report.NodeID}) is now the only manager.\n`,
  );
  for (const worker of report.Workers) {
    stdout.write(`  ${worker.Hostname}: ${describeWorker(worker, report.Addr, program)}\n`);
  }
  const { Tokens: tokens = [] } = report;
  if (tokens.length > 0)
    stderr.write(
      `WARNING: the backup's tokens are valid again, even if they were revoked since: ${tokens.join(", ")}. ` +
        `To revoke one, run '${program} token revoke NAME'\n`,
    );
  if (query.dryRun === true) return;
  if (query.adopt === true) {
    await awaitClaim(context);
    stdout.write(
      "Keep the old managers off. If an entry job updates DNS, replace its token: they have it too.\n",
    );
  }
  if (nextSteps.length > 0) stdout.write(`\n${nextSteps.join("\n")}\n`);
  const { Spec: spec } = await client.get<Swarm>("/swarm");
  if (spec.EncryptionConfig?.AutoLockManagers !== true) return;
  stdout.write("\n");
  await printUnlockKey(context);
}

function describeWorker(worker: WorkerReport, address: string, program: string): string {
  switch (worker.State) {
    case "docker":
      return `Docker Engine. Redirect the old managers' addresses to ${address} there (docs/reference/state-files.md)`;
    case "unreachable":
      return `no response. If it is up, run '${program} rejoin ${address}' there\n    ${worker.Error}`.trimEnd();
    case "adopted":
      return [
        `keeps ${worker.KeptTasks} of ${worker.KeptTasks + worker.StoppedTasks.length} tasks`,
        ...worker.StoppedTasks.map(
          ({ ID, Service, Reason }) => `stops ${Service} (${ID}): ${Reason}`,
        ),
      ].join("\n    ");
  }
}

export const rejoin = defineCommand({
  name: "rejoin",
  usage: "HOST:PORT",
  summary: "Give this node the new address of a manager",
  details:
    "For a node that knows no current manager address, as after a restore or after all managers " +
    "changed their addresses. The node keeps its identity and tries " +
    "the address until a manager of its swarm responds, so this can run before the restore.",
  examples: [["skein rejoin 192.168.1.20:2377", "Connect to a restored manager"]],
  seeAlso: ["skein restore   create a swarm from a backup"],
  isForOneHost: true,
  arity: { least: 1, most: 1 },
  flags: {},
  run: async ({ client, stdout }, _flags, [manager = ""]) => {
    const addr = orRefuse(parseManagerAddress(manager));
    await client.post("/swarm/rejoin", undefined, { query: { addr } });
    stdout.write(`This node tries ${addr} until it reaches a manager of its swarm.\n`);
  },
});
