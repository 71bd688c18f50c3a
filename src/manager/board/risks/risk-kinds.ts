import { textBefore } from "../../../base/text.ts";
import { isAccepted, type Risk, type RiskReport } from "../../../model/board/risks.ts";

const ALWAYS = 0;
const NEVER = Infinity;

/**
 * A kind counts as open in clusters that were created at this protocol level or later, and is advice in the
 * others. Give a new kind the level of the next release, so that no upgrade fails a pipeline.
 */
const COUNTS_FROM = {
  backups: ALWAYS,
  "first-backup": ALWAYS,
  backup: ALWAYS,
  verification: ALWAYS,
  "backup-schedule": ALWAYS,
  "backup-location": ALWAYS,
  files: ALWAYS,
  unsaved: ALWAYS,
  port: ALWAYS,
  managers: ALWAYS,
  "unreachable-managers": ALWAYS,
  peers: ALWAYS,
  standby: ALWAYS,
  failover: ALWAYS,
  image: ALWAYS,
  room: ALWAYS,
  constraint: ALWAYS,
  replicas: ALWAYS,
  restart: ALWAYS,
  entry: ALWAYS,
  "entry-name": ALWAYS,
  cleanup: ALWAYS,
  rebalancing: ALWAYS,
  "undelivered-alerts": ALWAYS,
  alerts: 1,
  sqlite: 2,
  subvolumes: 2,
  architecture: 2,
  confirm: 2,
  history: 2,
  bridge: 3,
  unconfirmed: NEVER,
  "old-copy": NEVER,
  "plain-dns": NEVER,
  "newer-image": NEVER,
  "unchecked-images": NEVER,
  grace: NEVER,
  reboots: NEVER,
  "live-restore": NEVER,
  libraries: NEVER,
  health: NEVER,
  ping: NEVER,
  "kept-logs": NEVER,
};

type RiskKind = keyof typeof COUNTS_FROM;
export type RiskKey = RiskKind | `${RiskKind}:${string}`;

/** Marks the accepted findings, and separates the advice. `createdLevel` is 0 for a cluster from before 0.5.0. */
export function classifyRisks(
  found: readonly Omit<Risk, "isAccepted">[],
  accepted: readonly string[],
  createdLevel: number,
): Pick<RiskReport, "risks" | "advice"> {
  const uncounted = Object.entries(COUNTS_FROM).flatMap(([kind, level]) =>
    level > createdLevel ? kind : [],
  );
  const isAdvice = (risk: Risk): boolean =>
    !risk.isAccepted && uncounted.includes(textBefore(risk.key, ":"));
  const all = found.map((each) => ({ ...each, isAccepted: isAccepted(accepted, each.key) }));
  const advice = all.filter(isAdvice);
  return { risks: all.filter((each) => !isAdvice(each)), ...(advice.length > 0 && { advice }) };
}
