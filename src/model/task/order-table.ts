// The orders with which the leader drives all work on volumes.

import { ownValue } from "../../base/object/own-value.ts";

interface Row {
  /**
   * A "staging" order may leave a staging volume behind. A "poll" is not logged. A "round" comes
   * often or takes long, and changes no volume's files: it is neither logged nor counted as work.
   */
  readonly kind: "plain" | "staging" | "poll" | "round";
}

interface PoolRow extends Row {
  /** An order cancels the earlier one in its queue. With "none", it runs beside all others. */
  readonly queue: "pool" | "fill" | "points" | "check" | "conversion" | "entry" | "none";
  /** A long wait for it does not show that the pool hangs. */
  readonly isSlow: boolean;
  /** Deletes the snapshots that it does not name. Btrfs refuses that for one that is being sent. */
  readonly clears: boolean;
}

const ORDERS = {
  measure: { kind: "poll" },
  space: { kind: "poll" },
  pull: { kind: "plain" },
  read: { kind: "plain" },
  send: { kind: "plain" },
  receive: { kind: "staging" },
  write: { kind: "staging" },
  convert: { kind: "staging" },
  "put-back": { kind: "staging" },
  "list-old-files": { kind: "plain" },
  "remove-old-files": { kind: "plain" },
  "tag-images": { kind: "plain" },
  "leave-containers": { kind: "plain" },
  "list-networks": { kind: "poll" },
  identify: { kind: "plain" },
  guard: { kind: "plain" },
  link: { kind: "plain" },
  update: { kind: "staging" },
  mark: { kind: "plain" },
  unmark: { kind: "plain" },
  remove: { kind: "plain" },
  backup: { kind: "staging" },
  restore: { kind: "staging" },
  "pool-measure": { kind: "poll", queue: "pool", isSlow: false, clears: false },
  "pool-describe": { kind: "round", queue: "none", isSlow: false, clears: false },
  "pool-check": { kind: "round", queue: "check", isSlow: true, clears: false },
  "pool-points": { kind: "poll", queue: "none", isSlow: true, clears: false },
  "pool-send-point": { kind: "round", queue: "points", isSlow: true, clears: false },
  "pool-receive-point": { kind: "round", queue: "points", isSlow: true, clears: false },
  "pool-capture": { kind: "plain", queue: "pool", isSlow: false, clears: false },
  "pool-prepare": { kind: "plain", queue: "none", isSlow: false, clears: false },
  "pool-rewind": { kind: "plain", queue: "pool", isSlow: false, clears: false },
  "pool-size": { kind: "plain", queue: "none", isSlow: false, clears: false },
  "pool-read": { kind: "plain", queue: "none", isSlow: false, clears: false },
  "pool-extract": { kind: "plain", queue: "none", isSlow: false, clears: false },
  "pool-reserve": { kind: "plain", queue: "pool", isSlow: false, clears: false },
  "pool-send": { kind: "round", queue: "pool", isSlow: false, clears: true },
  "pool-pin": { kind: "round", queue: "pool", isSlow: false, clears: true },
  "pool-fill": { kind: "round", queue: "fill", isSlow: true, clears: false },
  "pool-confirm": { kind: "round", queue: "pool", isSlow: false, clears: false },
  "pool-receive": { kind: "round", queue: "pool", isSlow: false, clears: false },
  "pool-vacate": { kind: "plain", queue: "pool", isSlow: false, clears: false },
  "pool-promote": { kind: "plain", queue: "pool", isSlow: false, clears: false },
  "pool-demote": { kind: "plain", queue: "pool", isSlow: false, clears: false },
  "pool-relocate": { kind: "staging", queue: "pool", isSlow: false, clears: false },
  "pool-convert": { kind: "staging", queue: "conversion", isSlow: false, clears: false },
  "pool-enter": { kind: "staging", queue: "entry", isSlow: false, clears: false },
  "pool-discard": { kind: "plain", queue: "pool", isSlow: false, clears: true },
} satisfies Record<string, Row | PoolRow> & Record<`pool-${string}`, PoolRow>;

export type OrderName = keyof typeof ORDERS;
export type PoolOrderName = Extract<OrderName, `pool-${string}`>;
export type BackupOrderName = "backup" | "restore";

/** Also accepts the order of a newer leader, which the receivers refuse. */
export function orderRow(action: string): PoolRow {
  const row = ownValue<Partial<PoolRow>>(ORDERS, action);
  return { kind: "plain", queue: "pool", isSlow: false, clears: false, ...row };
}
