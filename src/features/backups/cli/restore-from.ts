import type { RestoreLine, RestoreReport } from "../../../api/json/backup-json.ts";
import { restoreSource } from "../../../api/json/restore-json.ts";
import { orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import { readPassphrase } from "../../../cli/prompts/backup-passphrase.ts";
import { adviseAddress } from "../../../cli/prompts/advise-address.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import type { BackupOverview } from "../../../model/generated/types.ts";
import { resultLines } from "../../volumes/cli/volume-client.ts";
import { locationProblem } from "../../../model/backups/location.ts";
import { checkComplete, followRestore } from "./follow-restore.ts";
import { fetchOverview, fetchBackups } from "./follow.ts";
import { parsePointInTime } from "./point-in-time.ts";
import { STATE_RECORD } from "../../../model/status/backup-status.ts";
import { backupAt, type PointInTime } from "../../../model/backups/point-in-time.ts";

interface RestoreFromOptions {
  readonly from: string;
  readonly keyFile: string | undefined;
  readonly credentialsFile: string | undefined;
  readonly at: string | undefined;
  readonly noVolumes: boolean | undefined;
  /** Runs before the state is restored. */
  readonly confirm: () => Promise<void>;
  readonly query: Readonly<Record<string, string | boolean | undefined>>;
}

/** Restores the state, unless an interrupted command has done that, and then the lost volumes. */
export async function restoreFrom(
  context: CommandContext,
  options: RestoreFromOptions,
  printReport: (report: RestoreReport) => Promise<void>,
): Promise<void> {
  const { stdout, stderr, clock } = context;
  const location = options.from.replace(/(?<=[^:/])\/$/, "");
  const point = orRefuse(parsePointInTime(options.at, clock.wallMs()));
  const dryRun = options.query["dryRun"] === true;
  // This fails outside a swarm.
  const { settings, records = [] } =
    (await fetchOverview(context.client).catch(() => undefined)) ?? {};
  if (settings?.isRestoring && settings.location === location) {
    if (options.at !== undefined) await checkSameState(context, records, point);
    stdout.write("The state is already restored. Continuing with the volumes.\n");
  } else {
    const credentials = await credentialsOf(context, options);
    const problem = locationProblem(location, credentials);
    if (problem !== undefined) refuse(problem);
    await options.confirm();
    const key = Buffer.from(await readPassphrase(context, options.keyFile)).toString();
    const body = restoreSource.write({ ...point, location, credentials, key });
    await printReport(await restoreState(context, body, options).catch(adviseAddress));
    if (dryRun) return;
  }
  if ((await fetchOverview(context.client)).isReadOnly)
    stderr.write(
      'WARNING: this cluster is a copy, and is not backed up. If the original is gone, run "skein backup enable --adopt"\n',
    );
  if (options.noVolumes) {
    stdout.write(
      'Tasks wait for their data: join the other hosts, and run "skein volume restore --lost".\n',
    );
    return;
  }
  checkComplete(await followRestore(context, { lost: true, atMs: point.atMs, dryRun }));
  stdout.write('If a service does not start, "skein explain SERVICE" says why.\n');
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

async function restoreState(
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
