import { OperationalError, messageOf } from "../../../base/errors.ts";
import { shortened } from "../../../base/text.ts";
import { notFound, precondition } from "../../../manager/validation/refuse.ts";
import {
  NodeSpec_Availability,
  makeVolumeProgress,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { runStoredJobs, type StoredJobs } from "../../../manager/leader/stored-jobs.ts";
import { isMovingVolumes } from "../../../manager/volumes/core/drain.ts";
import { untilStored, type CommandCall } from "./command-call.ts";
import { drainNode } from "./drain-node.ts";
import { setNodeLabel } from "../../../manager/volumes/volume-records.ts";

const MAX_ERROR_CHARS = 1000;

/** Carries out `--move-volumes`. The request is a label of the node, so it outlasts its client and this leader. */
export class VolumeDrains {
  readonly #followers = new Set<(nodeId: string, progress: VolumeProgress) => void>();

  /** Runs for one term of leadership. */
  run(term: CommandCall): Promise<void> {
    const jobs: StoredJobs<string> = {
      failure: "a drain failed",
      isAffectedBy: (change) =>
        change.kind === "node" &&
        (isMovingVolumes(change.object) ||
          (change.action === "update" && isMovingVolumes(change.previous))),
      plan: (tx) => ({
        jobs: tx.nodes.all().flatMap((node) => (isMovingVolumes(node) ? node.id : [])),
      }),
      keyOf: (nodeId) => nodeId,
      isWanted: (tx, nodeId) => isMovingVolumes(tx.nodes.get(nodeId)),
      run: (nodeId, signal) => this.#drain({ ...term, signal }, nodeId),
    };
    return runStoredJobs(term, jobs, term.signal);
  }

  /** Requests the drain unless it is in progress, and reports until it ends. */
  async follow(
    call: CommandCall,
    nodeId: string,
    report: (progress: VolumeProgress) => void,
  ): Promise<void> {
    const follower = (id: string, progress: VolumeProgress): void => {
      if (id === nodeId) report(progress);
    };
    this.#followers.add(follower);
    try {
      await call.update((tx) => {
        if (!tx.nodes.get(nodeId)) notFound("node", nodeId);
        setNodeLabel(tx, nodeId, LABELS.moveFailure.key);
        setNodeLabel(tx, nodeId, LABELS.movingVolumes.key, "true");
      });
      await untilStored(call.store, (tx) => !isMovingVolumes(tx.nodes.get(nodeId)), call.signal);
    } finally {
      this.#followers.delete(follower);
    }
    const { spec } = call.store.view((tx) => tx.nodes.get(nodeId)) ?? notFound("node", nodeId);
    const failure = LABELS.moveFailure.read(spec.annotations.labels);
    if (failure !== undefined || spec.availability !== NodeSpec_Availability.DRAIN)
      precondition(failure ?? "the drain was cancelled");
    report(makeVolumeProgress({ step: "drained" }));
  }

  async #drain(call: CommandCall, nodeId: string): Promise<void> {
    const report = (progress: VolumeProgress): void => {
      for (const follower of this.#followers) follower(nodeId, progress);
    };
    await drainNode(call, nodeId, report).catch((error: unknown) =>
      recordFailure(call, nodeId, error),
    );
  }
}

async function recordFailure(call: CommandCall, nodeId: string, error: unknown): Promise<void> {
  if (call.signal.aborted) return;
  const reason = messageOf(error);
  if (error instanceof OperationalError)
    call.log.warn("a node's volumes were not moved", { nodeId, reason });
  else call.log.error("a node's volumes were not moved", { nodeId, error });
  await call.update((tx) => {
    if (!isMovingVolumes(tx.nodes.get(nodeId))) return;
    setNodeLabel(tx, nodeId, LABELS.movingVolumes.key);
    setNodeLabel(tx, nodeId, LABELS.moveFailure.key, shortened(reason, MAX_ERROR_CHARS));
  });
}
