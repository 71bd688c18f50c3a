import { messageOf } from "../../../../base/errors.ts";
import { shortened } from "../../../../base/text.ts";
import type { ReadTx, WriteTx } from "../../../../manager/store/store.ts";
import { withLoss } from "../../../../manager/volumes/core/losses.ts";
import { dataProblem, unreachableProblem } from "../../../../manager/volumes/core/problems.ts";
import { isRewinding } from "../../../../manager/volumes/core/rewinding.ts";
import { MAX_TEXT_CHARS, withoutVolume } from "../../../../manager/volumes/core/standby-state.ts";
import { poolOn, standbyRecordOf } from "../../../../manager/volumes/core/standby.ts";
import { VOLUME_HOMES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import { type Node, type Rewind, type VolumeHome } from "../../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { replacedName } from "../../../../model/task/replaced-name.ts";
import { runStoredJobs, type StoredJobs } from "../../../../manager/leader/stored-jobs.ts";
import { untilStopped, type CommandCall } from "../../../volumes/manager/command-call.ts";
import { groupWith } from "../../core/groups.ts";
import { changeRecord } from "../records.ts";
import { ignoreOperational, noFacts, poolOrder, type StandbyCall } from "../standby-call.ts";
import type { Standbys } from "../standbys.ts";
import { pointMsOf } from "../../core/points.ts";
import { copyPresent, keepBeforeRestore, keepPresent } from "./present-data.ts";
import { withNewGeneration } from "../../../../manager/volumes/core/confirmations.ts";

/** Also limits how often all homes are read. */
const POLL_MS = 250;
/** Longer than the standbys' poll, so that a failover finds the volumes unlocked. */
const RETRY_MS = 2_000;
/** An older rewind no longer begins: its record may come from a backup of the cluster's state. */
const EXPIRY_MS = 900_000;

/** The volumes of one rewind that share a pool. They change atomically. */
interface Part {
  readonly key: string;
  readonly rewind: Rewind;
  readonly nodeId: string;
  readonly poolId: string;
  readonly names: readonly string[];
}

/** Carries out the stored rewinds during one term, including those of earlier leaders. */
export function completeRewinds(standbys: Standbys, term: CommandCall): Promise<void> {
  const jobs: StoredJobs<Part> = {
    failure: "a rewind failed",
    isAffectedBy: (change) => VOLUME_HOMES.isChangedBy(change),
    plan: (tx) => ({ jobs: partsOf(tx) }),
    keyOf: ({ key }) => key,
    run: (part) => attempt(standbys, term, part),
    pauseMs: POLL_MS,
  };
  return runStoredJobs(term, jobs, term.signal);
}

function partsOf(tx: ReadTx): readonly Part[] {
  const view = volumeView(tx);
  const parts = new Map<string, Part>();
  for (const { name, nodeId, rewind } of view.homes.all().filter(isRewinding)) {
    const poolId = poolOn(view, nodeId, name);
    const key = [rewind?.id, rewind?.pointId, nodeId, poolId].join();
    const names = [...(parts.get(key)?.names ?? []), name];
    if (rewind) parts.set(key, { key, rewind, nodeId, poolId, names });
  }
  return [...parts.values()];
}

async function attempt(standbys: Standbys, term: CommandCall, part: Part): Promise<void> {
  const { store, locks, clock, signal } = term;
  const node = store.view((tx) => usableNode(tx, part));
  const group = store.view((tx) => groupWith(volumeView(tx), part.names[0] ?? ""));
  const names = [...new Set([...part.names, ...(group?.names ?? [])])];
  if (!node || names.some((name) => locks.has(name))) return clock.sleep(POLL_MS, signal);
  try {
    // The pool's other volumes keep their rounds during this wait.
    await untilStopped(term, node, part.names);
    await standbys.command(term, names, (call) => carryOut(call, node, part), { yields: true });
  } catch (cause) {
    await clock.sleep(RETRY_MS, signal);
    if (signal.aborted) return;
    ignoreOperational(cause);
    const rewind = { ...part.rewind, error: shortened(messageOf(cause), MAX_TEXT_CHARS) };
    if (rewind.error === part.rewind.error) return;
    const note = (tx: WriteTx): void => {
      for (const home of homesOf(tx, part)) VOLUME_HOMES.put(tx, home.name, { ...home, rewind });
    };
    await term.update(note).catch(ignoreOperational);
  }
}

function usableNode(tx: ReadTx, part: Part): Node | undefined {
  const view = volumeView(tx);
  const node = tx.nodes.get(part.nodeId);
  const homes = homesOf(tx, part);
  const isSound =
    homes.length === part.names.length && !homes.some((home) => dataProblem(view, home));
  return node && isSound && !unreachableProblem(view, node) ? node : undefined;
}

async function carryOut(call: StandbyCall, node: Node, part: Part): Promise<void> {
  if (!call.store.view((tx) => usableNode(tx, part))) return;
  const [name = ""] = part.names;
  // A rewind that keeps failing must not fill the history.
  if (part.rewind.error === "") await keepBeforeRestore(call, part.names);
  // Clients print a point's time in whole seconds, so the result's point must fall into a later one.
  const nextSecond = call.clock.sleep(1002 - (call.clock.wallMs() % 1000), call.signal);
  const refusal = await orderRewind(call, node, part);
  const exchangedMs = call.clock.wallMs();
  await nextSecond;
  const isStandbyStale = refusal === "" && !(await copyPresent(call, name));
  // Otherwise the replaced data would be the newest point for up to a minute.
  if (refusal === "") await keepPresent(call, name, !isStandbyStale).catch(ignoreOperational);
  call.signal.throwIfAborted();
  // If the round has failed because the home is gone, the standby must remain usable.
  if (isStandbyStale) await orderRewind(call, node, part);
  const error = refusal && shortened(`${displayName(node)}: ${refusal}`, MAX_TEXT_CHARS);
  await call.update((tx) => finish(tx, part, error, isStandbyStale, exchangedMs));
  const fields = { volume: part.names.join(", "), nodeId: node.id };
  if (error === "") call.log.info("rewound volumes", fields);
  else call.log.warn("a rewind was given up", { ...fields, reason: error });
}

/** Returns why the node has changed nothing, or "". */
async function orderRewind(call: CommandCall, node: Node, part: Part): Promise<string> {
  const { rewind, poolId: id, names } = part;
  if (id === "" || !hasFeature(node, FEATURES.history)) return "it has no history of the volume";
  const sourcePointId = call.clock.wallMs() - rewind.atMs < EXPIRY_MS ? rewind.pointId : "";
  const newNames = names.map((name) => keptNameOf(part, name));
  const order = poolOrder("pool-rewind", { id, sourcePointId, newNames }, names);
  const [reply] = await call.relay.call(node, order, call.signal);
  return (reply?.pool ?? noFacts(node)).refusal;
}

function finish(
  tx: WriteTx,
  part: Part,
  error: string,
  isStandbyStale: boolean,
  exchangedMs: number,
): void {
  for (const home of homesOf(tx, part)) {
    const { name } = home;
    const rewind = { ...part.rewind, error, keptAs: error === "" ? keptNameOf(part, name) : "" };
    const failover = home.failover && { ...home.failover, unusedSnapshot: "" };
    const rewound = withLoss(home, "rewind", pointMsOf(rewind.pointId), exchangedMs);
    const next = error === "" ? withNewGeneration(rewound, exchangedMs) : home;
    VOLUME_HOMES.put(tx, name, { ...next, hold: undefined, rewind, failover });
    const record = standbyRecordOf(volumeView(tx), name);
    if (isStandbyStale) changeRecord(tx, record, (each) => withoutVolume(each, name));
  }
}

/** Omits the volumes that have failed over, or that another command has replaced. */
function homesOf(tx: ReadTx, { names, nodeId, rewind }: Part): readonly VolumeHome[] {
  return names
    .flatMap((name) => VOLUME_HOMES.get(tx, name) ?? [])
    .filter((home) => home.nodeId === nodeId && home.hold?.id === rewind.id);
}

/** After a failover, both nodes may have replaced data, and theirs can differ. */
function keptNameOf({ rewind, poolId }: Part, name: string): string {
  return replacedName(name, rewind.id + poolId.slice(-3));
}
