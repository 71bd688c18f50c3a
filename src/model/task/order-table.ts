// The orders with which the leader drives all work on volumes. A pool is a Btrfs file system with volumes,
// and a standby is its copy on another node.

import { ownValue } from "../../base/object/own-value.ts";

interface Row {
  /**
   * A "staging" order may leave a staging volume behind. A "poll" is not logged. A "round" comes
   * often or takes long, and changes no volume's files: it is neither logged nor counted as work.
   */
  readonly kind: "plain" | "staging" | "poll" | "round";
  /**
   * The time of a "long" order grows with the data, so it must not block the standby's updates while the
   * services run. Those send only the changes, and are "short". A "slow" order can take many seconds for other reasons.
   */
  readonly time: "short" | "slow" | "long";
}

interface PoolRow extends Row {
  /** An order cancels the earlier one in its queue. With "none", it runs beside all others. */
  readonly queue: "pool" | "fill" | "points" | "check" | "conversion" | "entry" | "none";
  /** Deletes the snapshots that it does not name. Btrfs refuses that for one that is being sent. */
  readonly clears: boolean;
}

const ORDERS = {
  measure: { kind: "poll", time: "long" },
  space: { kind: "poll", time: "short" },
  pull: { kind: "plain", time: "slow" },
  read: { kind: "plain", time: "long" },
  send: { kind: "plain", time: "long" },
  receive: { kind: "staging", time: "long" },
  write: { kind: "staging", time: "long" },
  convert: { kind: "staging", time: "long" },
  "put-back": { kind: "staging", time: "long" },
  "list-old-files": { kind: "plain", time: "short" },
  "remove-old-files": { kind: "plain", time: "long" },
  "tag-images": { kind: "plain", time: "short" },
  "leave-containers": { kind: "plain", time: "short" },
  "stop-compose": { kind: "plain", time: "slow" },
  "start-compose": { kind: "plain", time: "slow" },
  "remove-compose": { kind: "plain", time: "slow" },
  "list-networks": { kind: "poll", time: "short" },
  identify: { kind: "plain", time: "short" },
  guard: { kind: "plain", time: "short" },
  link: { kind: "plain", time: "short" },
  update: { kind: "staging", time: "long" },
  mark: { kind: "plain", time: "short" },
  unmark: { kind: "plain", time: "short" },
  remove: { kind: "plain", time: "long" },
  backup: { kind: "staging", time: "long" },
  restore: { kind: "staging", time: "long" },
  "pool-measure": { kind: "poll", time: "short", queue: "pool", clears: false },
  "pool-describe": { kind: "round", time: "short", queue: "none", clears: false },
  "pool-check": { kind: "round", time: "long", queue: "check", clears: false },
  "pool-points": { kind: "poll", time: "slow", queue: "none", clears: false },
  "pool-send-point": { kind: "round", time: "long", queue: "points", clears: false },
  "pool-receive-point": { kind: "round", time: "long", queue: "points", clears: false },
  "pool-capture": { kind: "plain", time: "short", queue: "pool", clears: false },
  "pool-prepare": { kind: "plain", time: "long", queue: "none", clears: false },
  "pool-rewind": { kind: "plain", time: "long", queue: "pool", clears: false },
  "pool-size": { kind: "plain", time: "long", queue: "none", clears: false },
  "pool-read": { kind: "plain", time: "long", queue: "none", clears: false },
  "pool-extract": { kind: "plain", time: "long", queue: "none", clears: false },
  "pool-reserve": { kind: "plain", time: "long", queue: "pool", clears: false },
  "pool-send": { kind: "round", time: "short", queue: "pool", clears: true },
  "pool-pin": { kind: "round", time: "short", queue: "pool", clears: true },
  "pool-fill": { kind: "round", time: "long", queue: "fill", clears: false },
  "pool-confirm": { kind: "round", time: "short", queue: "pool", clears: false },
  "pool-receive": { kind: "round", time: "short", queue: "pool", clears: false },
  "pool-vacate": { kind: "plain", time: "short", queue: "pool", clears: false },
  "pool-promote": { kind: "plain", time: "short", queue: "pool", clears: false },
  "pool-demote": { kind: "plain", time: "short", queue: "pool", clears: false },
  "pool-relocate": { kind: "staging", time: "long", queue: "entry", clears: false },
  "pool-convert": { kind: "staging", time: "long", queue: "conversion", clears: false },
  "pool-enter": { kind: "staging", time: "long", queue: "entry", clears: false },
  "pool-discard": { kind: "plain", time: "short", queue: "pool", clears: true },
} satisfies Record<string, Row | PoolRow> & Record<`pool-${string}`, PoolRow>;

export type OrderName = keyof typeof ORDERS;
export type PoolOrderName = Extract<OrderName, `pool-${string}`>;
export type BackupOrderName = "backup" | "restore";

/** Also accepts the order of a newer leader, which the receivers refuse. */
export function orderRow(action: string): PoolRow {
  const row = ownValue<Partial<PoolRow>>(ORDERS, action);
  return { kind: "plain", time: "short", queue: "pool", clears: false, ...row };
}
