import { must } from "../../../base/assert.ts";
import { ignoreNotFound } from "../../../base/errors.ts";
import { isTimeZone, parseTimetable } from "../../../cron/timetable.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { invalid, precondition } from "../../../manager/validation/refuse.ts";
import {
  makeBackupSettings,
  type BackupSettings,
  type BackupSnapshot,
  type EnableBackupsRequest,
} from "../../../model/generated/types.ts";
import { GATES, gateRefusal, gatedNode } from "../../../model/node/feature-gate.ts";
import { newId } from "../../../system/entropy.ts";
import { BACKUP_SETTINGS } from "../../../manager/volumes/backup-records.ts";
import { locationProblem, type Destination } from "../../../model/backups/location.ts";
import { DEFAULT_KEEP, keepProblem } from "../../../model/backups/retention.ts";
import { listBackups, type BackupCall } from "./backup-call.ts";
import { checkNotPaused, destinationOf, putSettings } from "./settings.ts";
import {
  changeWriter,
  ownLocation,
  resumeWriter,
  writerOf,
  writerPause,
  type Adoption,
} from "../../../manager/volumes/writer-records.ts";
import { claimsAccess, writerTag } from "../core/claims.ts";

const DEFAULTS = makeBackupSettings({ schedule: "0 3 * * *", timeZone: "UTC", keep: DEFAULT_KEEP });
const MAX_SCHEDULE_CHARS = 200;
/** Restic and `skein restore` read such a key from a file in the same way. */
const KEY = /^[!-~][ -~]{14,254}[!-~]$/;

interface Setup {
  readonly settings: BackupSettings;
  readonly destination: Destination;
}

interface PreparedSetup extends Setup {
  readonly hasBackups: boolean;
  readonly adoption: Adoption | undefined;
}

/** Checks the request, and opens or creates the repository of the state. Stores nothing. */
export async function prepareSetup(
  call: BackupCall,
  request: EnableBackupsRequest,
): Promise<PreparedSetup> {
  const { store, seams, clock, entropy, signal } = call;
  const id = newId(entropy);
  const setup = store.view((tx) => setupOf(tx, request, id));
  const access = seams.stateAccess(setup.destination);
  const snapshots = await listBackups(call, access).catch(ignoreNotFound);
  if (!snapshots) await seams.open(access).create(signal);
  else if (!request.adopt) {
    const claims = await listBackups(call, claimsAccess(access)).catch(ignoreNotFound);
    store.view((tx) => checkOwner(tx, setup.settings, claims?.at(-1) ?? snapshots.at(-1)));
  }
  const adoption = request.adopt ? { id, adoptedMs: Math.floor(clock.wallMs()) } : undefined;
  return { ...setup, hasBackups: (snapshots ?? []).length > 0, adoption };
}

export function storeSetup(tx: WriteTx, { settings, destination, adoption }: PreparedSetup): void {
  checkGate(tx);
  // An adoption is of one location.
  if (writerOf(tx).adoptedMs > 0 && ownLocation(tx) !== settings.location)
    changeWriter(tx, { adoptedMs: 0 });
  putSettings(tx, settings, destination);
  if (!adoption) return;
  changeWriter(tx, adoption);
  if (writerPause(tx)?.includesBackups) resumeWriter(tx, adoption.adoptedMs);
}

function checkOwner(tx: ReadTx, settings: BackupSettings, last: BackupSnapshot | undefined): void {
  const writer = writerOf(tx);
  if (ownLocation(tx) === settings.location) {
    checkNotPaused(tx);
    // The claim may be waiting for the credentials of this request.
    if (writer.adoptedMs > 0) return;
  }
  if (last?.tags.includes(writerTag(settings, writer)) === false)
    precondition(
      `${settings.location} has the backups of another cluster: use another location. ` +
        "If that cluster is gone, --adopt continues its backups and prunes the old ones",
    );
}

function checkGate(tx: ReadTx): void {
  const refusal = gateRefusal(GATES.backups, tx.nodes.all().map(gatedNode));
  if (refusal !== undefined) precondition(refusal);
}

function setupOf(tx: ReadTx, request: EnableBackupsRequest, freshId: string): Setup {
  checkGate(tx);
  const stored = BACKUP_SETTINGS.get(tx, "");
  const former = stored ? destinationOf(tx) : { location: "", credentials: "", key: "" };
  const location = request.location.replace(/(?<=[^:/])\/$/, "") || former.location;
  // Stored credentials are never sent to another server.
  const credentials =
    credentialsOf(tx, request) || (location === former.location ? former.credentials : "");
  const key = request.key || former.key;
  const base = stored ?? { ...DEFAULTS, secretId: freshId };
  const settings = {
    ...base,
    location,
    seriesId: location === former.location ? base.seriesId : freshId,
    schedule: request.schedule || base.schedule,
    timeZone: request.timeZone || base.timeZone,
    keep: request.keep || base.keep,
    clusterId: must(tx.clusters.all()[0], "a leader has a cluster").id,
  };
  const problem =
    locationProblem(location, credentials) ??
    keepProblem(settings.keep) ??
    scheduleProblem(settings);
  if (problem !== undefined) invalid(problem);
  if (!KEY.test(key)) invalid("key: give one line of 16 to 256 ASCII characters");
  if (location === former.location && key !== former.key)
    invalid("key: it differs from the key of these backups. A new key needs a new location");
  return { settings, destination: { location, credentials, key } };
}

function credentialsOf(
  tx: ReadTx,
  { credentials, credentialsSecret: name }: EnableBackupsRequest,
): string {
  if (name === "") return credentials;
  if (credentials !== "") invalid("use only one of --credentials and --credentials-file");
  // The value is not quoted: it may be the credentials themselves.
  const secret = tx.secrets.byName(name) ?? tx.secrets.get(name);
  if (!secret || secret.internal)
    invalid('credentials: give a name from "skein secret ls", or use --credentials-file');
  return new TextDecoder().decode(secret.spec.data);
}

function scheduleProblem({ schedule, timeZone }: BackupSettings): string | undefined {
  if (!isTimeZone(timeZone)) return "timezone: give a name such as Europe/Berlin";
  if (schedule.length > MAX_SCHEDULE_CHARS)
    return `schedule: it must have at most ${MAX_SCHEDULE_CHARS} characters`;
  const timetable = parseTimetable(schedule, timeZone);
  return timetable.ok
    ? undefined
    : `schedule: give a cron expression such as "${DEFAULTS.schedule}", or off (${timetable.error})`;
}
