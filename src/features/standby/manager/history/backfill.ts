import { backoffMs, type Backoff } from "../../../../base/backoff.ts";
import { messageOf } from "../../../../base/errors.ts";
import { shortened } from "../../../../base/text.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { MAX_TEXT_CHARS } from "../../../../manager/volumes/core/standby-state.ts";
import { HISTORIES, VOLUME_HOMES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import type { HistoryPolicy, Point } from "../../../../model/generated/types.ts";
import { groupWith, type StandbyGroup } from "../../core/groups.ts";
import { policyOf, pooledNames } from "../../core/history-policy.ts";
import {
  awaitsBase,
  missingCopies,
  type PointCopy,
  type PointListing,
} from "../../core/point-copies.ts";
import { describePool } from "../compare.ts";
import {
  formerHolders,
  holdersOf,
  isAncestor,
  isCopyCurrent,
  keyOf,
  keysOf,
  orderPoints,
  unchanged,
  type PointHolder,
} from "../points.ts";
import { ignoreOperational, type StandbyCall } from "../standby-call.ts";
import { changeHistory, releaseFormer } from "./former-pools.ts";
import { sendPoint } from "./send-point.ts";

const RETRIES: Backoff = { firstMs: 30_000, maxMs: 3_600_000, factor: 4 };
const BUSY_POLL_MS = 5_000;

type Pool = PointHolder & PointListing;
type Copy = PointCopy<Pool>;
/** By the key of the pool. */
export type Listings = ReadonlyMap<string, readonly Point[]>;

/** Copies earlier points to one home and its standby, for as long as the group keeps both pools. */
export class Backfill {
  readonly #call: StandbyCall;
  /** Shared by all groups: a node sends or receives one point at a time. */
  readonly #busyNodeIds: Set<string>;
  /** The points that a pool has had or declined, by `placesOf`. Otherwise each one that it deletes would return. */
  #settled = new Set<string>();
  /** By `routeOf`. */
  readonly #failures = new Map<string, { count: number; dueMs: number; reason: string }>();

  constructor(call: StandbyCall, busyNodeIds: Set<string>) {
    this.#call = call;
    this.#busyNodeIds = busyNodeIds;
  }

  /** Returns when nothing can be copied now. `known` saves the first orders. */
  async run(planned: StandbyGroup, known: Listings, nowMs: number): Promise<void> {
    const { store, clock, signal } = this.#call;
    for (let listings = known, mayCopy = true; !signal.aborted; listings = new Map()) {
      const group = store.view((tx) => unchanged(tx, planned));
      if (!group) return;
      const pools = await this.#list(group, listings);
      const policy = store.view((tx) => policyOf(volumeView(tx), group));
      const copies = store.view((tx) => this.#missing(tx, group, pools, policy, nowMs));
      await this.#record(group, pools, copies);
      const isDue = (each: Copy): boolean =>
        !awaitsBase(each, policy) &&
        (this.#failures.get(routeOf(each))?.dueMs ?? 0) <= clock.monotonicMs();
      const next = copies.find(isDue);
      if (!next || !mayCopy) return;
      if (store.view((tx) => this.#mustWait(tx, group, next)))
        await clock.sleep(BUSY_POLL_MS, signal);
      else mayCopy = await this.#copy(group, next, policy, copies);
    }
  }

  /** Omits the pools that do not answer, except the home's. */
  async #list(group: StandbyGroup, known: Listings): Promise<readonly Pool[]> {
    const call = this.#call;
    const names = pooledNames(group);
    const { home, standby } = call.store.view((tx) => holdersOf(tx, group));
    const list = async (
      holder: PointHolder | undefined,
      role: Pool["role"],
    ): Promise<readonly Pool[]> => {
      if (!holder) return [];
      const isGone =
        role === "former" &&
        (await describePool(call, holder.node, holder.poolId))?.isLost === true;
      const all = isGone
        ? []
        : (known.get(keyOf(holder)) ?? (await orderPoints(call, holder)).points);
      const points = all.map((each) => ({
        ...each,
        names: names.filter((name) => each.names.includes(name)),
      }));
      return [{ ...holder, role, points }];
    };
    const formers = call.store.view((tx) => formerHolders(tx, group));
    const others = [list(standby, "standby"), ...formers.map((each) => list(each, "former"))];
    const found = await Promise.all([
      list(home, "home"),
      ...others.map((each) => each.catch(ignoreOperational)),
    ]);
    return found.flatMap((each) => each ?? []);
  }

  #missing(
    tx: ReadTx,
    group: StandbyGroup,
    pools: readonly Pool[],
    policy: HistoryPolicy,
    nowMs: number,
  ): readonly Copy[] {
    const all = pools.flatMap(({ points }) => points);
    this.#settled = new Set(
      pools.flatMap((pool) => [
        ...pool.points.flatMap((each) => placesOf(each, pool)),
        ...all.flatMap((each) => placesOf(each, pool)).filter((each) => this.#settled.has(each)),
      ]),
    );
    const homeSinceMs = HISTORIES.get(tx, keysOf(group)[0] ?? "")?.homeSinceMs ?? 0;
    // Another node must not be able to displace the points that the home has taken itself.
    const isEarlier = (point: Point): boolean =>
      point.takenMs < homeSinceMs && point.names.some((name) => isAncestor(tx, name, point));
    const isWanted = (point: Point, target: Pool): boolean =>
      placesOf(point, target).some((each) => !this.#settled.has(each)) &&
      (target.role !== "home" || isEarlier(point));
    const losses = group.names.flatMap((name) => VOLUME_HOMES.get(tx, name)?.losses ?? []);
    return missingCopies(pools, { policy, losses }, nowMs, isWanted);
  }

  #record(group: StandbyGroup, pools: readonly Pool[], copies: readonly Copy[]): Promise<void> {
    const routes = new Set(copies.map(routeOf));
    for (const route of this.#failures.keys()) if (!routes.has(route)) this.#failures.delete(route);
    const awaited = new Set(copies.map(({ point }) => point.id)).size;
    const count = pools.find(({ role }) => role === "home")?.points.length ?? 0;
    const copyError = [...this.#failures.values()].at(-1)?.reason ?? "";
    return this.#call.update((tx) => {
      if (!unchanged(tx, group)) return;
      changeHistory(tx, keysOf(group)[0] ?? "", { count, awaited, copyError });
      for (const pool of pools)
        if (pool.role === "former" && !copies.some(({ source }) => source === pool))
          releaseFormer(tx, keyOf(pool), pooledNames(group));
    });
  }

  /** The live data goes first: the group's own, and any first copy on the two nodes. */
  #mustWait(tx: ReadTx, group: StandbyGroup, { source, target }: Copy): boolean {
    const { clock, progress } = this.#call;
    const copying = [...progress.keys()].flatMap((name) => groupWith(volumeView(tx), name) ?? []);
    const isBusy = ({ node: { id } }: Pool): boolean =>
      this.#busyNodeIds.has(id) ||
      copying.some(({ homeId, record }) => homeId === id || record?.nodeId === id);
    const isBehind = !!holdersOf(tx, group).standby && !isCopyCurrent(group, clock.wallMs());
    return isBehind || isBusy(source) || isBusy(target);
  }

  /** Returns false after a failure. */
  async #copy(
    group: StandbyGroup,
    copy: Copy,
    policy: HistoryPolicy,
    all: readonly Copy[],
  ): Promise<boolean> {
    const { clock, log } = this.#call;
    const { point, source, target, bases } = copy;
    const names = pooledNames(group);
    const count = this.#failures.get(routeOf(copy))?.count ?? 0;
    // The base may be the cause of a failure.
    const basePointId = bases[count % bases.length]?.id ?? "";
    const fields = { volume: names.join(", "), nodeId: target.node.id };
    for (const { node } of [source, target]) this.#busyNodeIds.add(node.id);
    try {
      const fits = await sendPoint(this.#call, copy, { names, basePointId, policy });
      if (!fits) log.warn("an earlier point does not fit the budget", fields);
      // The rest are older, so their differences are no smaller.
      const declined =
        fits || point.release !== 0
          ? []
          : all.filter((each) => each.source === source && each.point.release === 0);
      for (const place of [copy, ...declined].flatMap((each) => placesOf(each.point, target)))
        this.#settled.add(place);
      return true;
    } catch (error) {
      ignoreOperational(error);
      const reason = shortened(messageOf(error), MAX_TEXT_CHARS);
      const dueMs = clock.monotonicMs() + backoffMs(RETRIES, count + 1);
      this.#failures.set(routeOf(copy), { count: count + 1, dueMs, reason });
      return false;
    } finally {
      for (const { node } of [source, target]) this.#busyNodeIds.delete(node.id);
    }
  }
}

function placesOf({ id, names }: Point, { role }: Pool): readonly string[] {
  return names.map((name) => `${role} ${id} ${name}`);
}

function routeOf({ point, source }: Copy): string {
  return `${keyOf(source)} ${point.id}`;
}
