import { errorCodeOf } from "../../../base/errors.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { precondition } from "../../../manager/validation/refuse.ts";
import {
  NodeSpec_Availability,
  makeMoveVolumeRequest,
  makeVolumeProgress,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import {
  isMovingVolumes,
  runningCount,
  awaitedServices,
  startingCounts,
  unwrittenProblem,
  volumesToMove,
} from "../../../manager/volumes/core/drain.ts";
import { standbyStatusOf } from "../../../manager/volumes/core/standby.ts";
import { candidateTargets } from "./choose-target.ts";
import type { CommandCall } from "./command-call.ts";
import { movePlanOf, moveVolume } from "./move.ts";
import { setNodeLabel, volumeView } from "../../../manager/volumes/volume-records.ts";

const POLL_MS = 500;
/** Each attempt may stop the services again. */
const MAX_ATTEMPTS = 3;
const RETRY_MS = 5_000;
/** A service gets its drain limit to start on the new node, but at least this long. */
const MIN_START_MS = 60_000;

type Report = (progress: VolumeProgress) => void;

/** Moves the node's volumes one group at a time, and drains it when none is left. */
export async function drainNode(call: CommandCall, nodeId: string, report: Report): Promise<void> {
  const { store, clock, signal } = call;
  const awaited = (tx: ReadTx) => awaitedServices(volumeView(tx), nodeId, call.locks);
  await untilRunning(
    call,
    store.view((tx) => startingCounts(volumeView(tx), nodeId)),
    report,
  );
  for (let failures = 0; !(await call.update((tx) => drainIfEmpty(tx, nodeId)));) {
    await waitFor(call, report, awaited);
    const [name] = store.view((tx) => checkedMoves(tx, nodeId, clock.wallMs()));
    if (name === undefined) continue;
    const request = makeMoveVolumeRequest({ name });
    const counts = store.view(
      (tx) =>
        new Map(movePlanOf(tx, request).services.map((each) => [each.id, runningCount(tx, each)])),
    );
    const steps = new Set<string>();
    try {
      await moveVolume(call, request, (progress) => {
        steps.add(progress.step);
        report(progress);
      });
    } catch (error) {
      const isRefusal = !steps.has("stopping") && errorCodeOf(error) === "failedPrecondition";
      if (isRefusal && store.view(awaited)) continue;
      if ((isRefusal && !steps.has("copying")) || signal.aborted || ++failures === MAX_ATTEMPTS)
        throw error;
      await clock.sleep(RETRY_MS, signal);
      continue;
    }
    await untilRunning(call, counts, report);
  }
}

function drainIfEmpty(tx: WriteTx, nodeId: string): boolean {
  const node = tx.nodes.get(nodeId);
  if (!node || !isMovingVolumes(node)) precondition("the drain was cancelled");
  if (isHeld(node))
    precondition(
      `${displayName(node)} is held: wait until its reboot, takeover or hand-back has finished`,
    );
  if (volumesToMove(volumeView(tx), nodeId).length > 0) return false;
  tx.update("node", { ...node, spec: { ...node.spec, availability: NodeSpec_Availability.DRAIN } });
  setNodeLabel(tx, nodeId, LABELS.movingVolumes.key);
  return true;
}

/** Returns the volumes to move. Throws if the store shows that one of them cannot. */
function checkedMoves(tx: ReadTx, nodeId: string, nowMs: number): readonly string[] {
  const names = volumesToMove(volumeView(tx), nodeId);
  for (const name of names) {
    const problem = unwrittenProblem(volumeView(tx), name);
    if (problem !== undefined) precondition(problem);
    // A standby takes the volume even if its node has an older copy.
    if (standbyStatusOf(volumeView(tx), name)?.copiedMs) continue;
    const request = makeMoveVolumeRequest({ name });
    candidateTargets(tx, { ...request, ...movePlanOf(tx, request), sourceId: nodeId }, nowMs);
  }
  return names;
}

/** Members of a replicated database must not be down together. `counts` has their former number of tasks, by service id. */
async function untilRunning(
  call: CommandCall,
  counts: ReadonlyMap<string, number>,
  report: Report,
): Promise<void> {
  const startMs = call.clock.monotonicMs();
  await waitFor(call, report, (tx) => {
    const short = [...counts].flatMap(([id, count]) => {
      const service = tx.services.get(id);
      const wanted = Math.min(count, Number(service?.spec.replicated?.replicas ?? 0));
      return service && runningCount(tx, service) < wanted ? service.spec.annotations : [];
    });
    const elapsedMs = call.clock.monotonicMs() - startMs;
    const late = short.find(
      ({ labels }) => elapsedMs > Math.max(MIN_START_MS, LABELS.drainLimit.read(labels)),
    );
    if (late)
      precondition(
        `${late.name} has not started on its new node: see "skein explain ${late.name}"`,
      );
    return short.length > 0 ? short.map(({ name }) => name) : undefined;
  });
}

async function waitFor(
  { store, clock, signal }: CommandCall,
  report: Report,
  awaited: (tx: ReadTx) => readonly string[] | undefined,
): Promise<void> {
  let reported: string | undefined;
  for (let services = store.view(awaited); services; services = store.view(awaited)) {
    if (services.join() !== reported) report(makeVolumeProgress({ step: "waiting", services }));
    reported = services.join();
    await clock.sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }
}
