import type { RestoreLine, RestoreReport } from "../../../api/json/backup-json.ts";
import { restoreSource } from "../../../api/json/restore-json.ts";
import { orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import { readPassphrase } from "../../../cli/prompts/backup-passphrase.ts";
import { adviseAddress } from "../../../cli/prompts/advise-address.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import type { BackupOverview } from "../../../model/generated/types.ts";
import { resultLines } from "../../volumes/cli/volume-client.ts";
import { locationProblem } from "../../../model/backups/location.ts";
import { updateNode } from "../../../cli/client/nodes.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import { removeLostNode } from "../../hosts/cli/lost-nodes.ts";
import { findPredecessor, successionText, successorSpec } from "../../hosts/core/succession.ts";
import { leaveIfEmpty } from "./empty-cluster.ts";
import { checkComplete } from "./follow-restore.ts";
import { fetchOverview, fetchBackups } from "./follow.ts";
import { parsePointInTime } from "./point-in-time.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { backupAt, type PointInTime } from "../../../model/backups/point-in-time.ts";
import { restoreOrUseCopies } from "./offer-copies.ts";

export interface RestoreFromOptions {
  readonly from: string;
  readonly keyFile: string | undefined;
  readonly credentialsFile: string | undefined;
  readonly at: string | undefined;
  readonly noVolumes: boolean | undefined;
  readonly yes: boolean | undefined;
  readonly query: Readonly<Record<string, string | boolean | undefined>>;
  readonly printReport: (context: CommandContext, report: RestoreReport) => Promise<void>;
}

/**
 * Restores the state on the daemon's host, unless an interrupted command has done that, and then the
 * lost volumes. `confirm` runs before the state is restored.
 */
export async function restoreFrom(
  context: CommandContext,
  options: RestoreFromOptions,
  confirm: () => Promise<void>,
): Promise<void> {
  const { client, stdout } = context;
  const dryRun = options.query["dryRun"] === true;
  const adopt = options.query["adopt"] === true;
  if ((await stageOf(context, options)) === "restoring") {
    stdout.write("The state is already restored. Continuing with the volumes.\n");
  } else {
    const source = await readSource(context, options, confirm);
    const address = adopt && !dryRun ? await leaveIfEmpty(context, options.yes) : undefined;
    const query = { ...options.query, advertiseAddr: options.query["advertiseAddr"] ?? address };
    await restoreState(context, source, { ...options, query });
    if (dryRun) return;
  }
  if ((await fetchOverview(client)).isReadOnly)
    context.stderr.write(
      'WARNING: this cluster is a restored copy, and is not backed up. If the original is gone, run "skein backup enable --adopt"\n',
    );
  const lost = adopt && !dryRun ? await succeedNamesake(context) : [];
  await restoreLost(context, options, lost);
  if (!options.noVolumes)
    stdout.write('If a service does not start, "skein explain SERVICE" says why.\n');
}

/** The progress of a daemon's cluster with a location. "other" includes no cluster. */
export type Stage = "restoring" | "complete" | "other";

export async function stageOf(
  context: CommandContext,
  options: RestoreFromOptions,
): Promise<Stage> {
  const point = pointOf(context, options);
  // This fails outside a swarm.
  const { settings, records = [] } =
    (await fetchOverview(context.client).catch(() => undefined)) ?? {};
  if (settings?.location !== locationOf(options)) return "other";
  if (options.at !== undefined) await checkSameState(context, records, point);
  return settings.isRestoring ? "restoring" : "complete";
}

/** Returns the request's body. It contains the key and the credentials. */
export async function readSource(
  context: CommandContext,
  options: RestoreFromOptions,
  confirm: () => Promise<void>,
): Promise<unknown> {
  const location = locationOf(options);
  const point = pointOf(context, options);
  const credentials = await credentialsOf(context, options);
  const problem = locationProblem(location, credentials);
  if (problem !== undefined) refuse(problem);
  await confirm();
  const key = Buffer.from(await readPassphrase(context, options.keyFile)).toString();
  return restoreSource.write({ ...point, location, credentials, key });
}

/** Removes the `replaced` nodes last, because their volumes go to the nodes of the same names. */
export async function restoreLost(
  context: CommandContext,
  options: RestoreFromOptions,
  replaced: readonly Node[],
): Promise<void> {
  const { atMs } = pointOf(context, options);
  const dryRun = options.query["dryRun"] === true;
  const mayAsk = !dryRun && options.yes !== true;
  const outcome = options.noVolumes
    ? undefined
    : await restoreOrUseCopies(context, { lost: true, atMs, dryRun }, { mayAsk });
  for (const node of replaced) await removeLostNode(context, node);
  if (outcome) checkComplete(outcome);
  else
    context.stdout.write(
      'Tasks wait for their data: join the other hosts, and run "skein volume restore --lost".\n',
    );
}

function locationOf({ from }: RestoreFromOptions): string {
  return from.replace(/(?<=[^:/])\/$/, "");
}

function pointOf({ clock }: CommandContext, { at }: RestoreFromOptions): PointInTime {
  return orRefuse(parsePointInTime(at, clock.wallMs()));
}

/** Gives the daemon's node the labels of the lost node that had its name, and returns that node. */
async function succeedNamesake({ client, stdout }: CommandContext): Promise<readonly Node[]> {
  const { Name: name = "", Swarm: { NodeID: id = "" } = {} } = await client.get<Info>("/info");
  const lost = findPredecessor(await client.get<Node[]>("/nodes"), name, id);
  if (!lost) return [];
  stdout.write(`This host will ${successionText(lost)}.\n`);
  await updateNode(client, id, ({ Spec }) => successorSpec(Spec, lost));
  return [lost];
}

/** Another `--at` would give the services of one time the volumes of another. */
async function checkSameState(
  { client }: CommandContext,
  records: BackupOverview["records"],
  point: PointInTime,
): Promise<void> {
  const { id } = orRefuse(backupAt(await fetchBackups(client, STATE_RECORD), point, "the cluster"));
  if (id !== records.find(({ name }) => name === STATE_RECORD)?.last?.id)
    refuse(
      "--at: this node has the state of another backup: omit --at to continue, or restore on a host that is in no swarm",
    );
}

async function credentialsOf(
  context: CommandContext,
  { from, credentialsFile }: RestoreFromOptions,
): Promise<string> {
  if (credentialsFile !== undefined) return context.readTextFile(credentialsFile);
  const names = from.startsWith("s3:")
    ? ["ACCESS_KEY_ID", "SECRET_ACCESS_KEY", "SESSION_TOKEN", "DEFAULT_REGION"]
    : [];
  return names.map((name) => `AWS_${name}=${context.env[`AWS_${name}`] ?? ""}\n`).join("");
}

export async function restoreState(
  context: CommandContext,
  source: unknown,
  options: RestoreFromOptions,
): Promise<void> {
  await options.printReport(
    context,
    await requestState(context, source, options).catch(adviseAddress),
  );
}

async function requestState(
  { client, stdout, clock }: CommandContext,
  body: unknown,
  { query }: RestoreFromOptions,
): Promise<RestoreReport> {
  const bar = new TransferBar(stdout, clock);
  stdout.write("Reading the state and the images\n");
  try {
    for await (const line of resultLines<RestoreLine>(
      client.download("/swarm/restore-from", { query, body }),
    )) {
      if ("Report" in line) return line.Report;
      bar.show(line.Done, line.Total);
    }
  } finally {
    bar.erase();
  }
  return refuse("The daemon is stopping: repeat the command");
}
