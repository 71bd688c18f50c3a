import { OperationalError, messageOf } from "../../../base/errors.ts";
import { shortened } from "../../../base/text.ts";
import { notFound, precondition } from "../../../manager/validation/refuse.ts";
import {
  NodeSpec_Availability,
  makeVolumeProgress,
  type VolumeProgress,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { runConcurrently } from "../../../system/async/run-concurrently.ts";
import { Wake } from "../../../system/async/wake.ts";
import { isMovingVolumes } from "../../../manager/volumes/core/drain.ts";
import { untilStored, type CommandCall } from "./command-call.ts";
import { drainNode } from "./drain-node.ts";
import { setNodeLabel } from "../../../manager/volumes/volume-records.ts";

const RETRY_MS = 1000;
const MAX_ERROR_CHARS = 1000;

/** Carries out `--move-volumes`. The request is a label of the node, so it outlasts its client and this leader. */
export class VolumeDrains {
  readonly #followers = new Set<(nodeId: string, progress: VolumeProgress) => void>();

  /** Runs for one term of leadership. */
  async run(term: CommandCall): Promise<void> {
    const { store, signal } = term;
    const [changed, running] = [new Wake(), new Set<string>()];
    const start = async (nodeId: string): Promise<void> => {
      running.add(nodeId);
      await this.#drain(term, nodeId);
      running.delete(nodeId);
      changed.set();
    };
    const unsubscribe = store.onCommit(({ changes }) => {
      if (changes.some((each) => each.kind === "node" && isMovingVolumes(each.object)))
        changed.set();
    });
    try {
      while (!signal.aborted) {
        for (const { id } of store.view((tx) => tx.nodes.all().filter(isMovingVolumes)))
          if (!running.has(id)) void start(id);
        await changed.wait(signal);
      }
    } finally {
      unsubscribe();
    }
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
      await untilEnded(call, nodeId);
    } finally {
      this.#followers.delete(follower);
    }
    const { spec } = call.store.view((tx) => tx.nodes.get(nodeId)) ?? notFound("node", nodeId);
    const failure = LABELS.moveFailure.read(spec.annotations.labels);
    if (failure !== undefined || spec.availability !== NodeSpec_Availability.DRAIN)
      precondition(failure ?? "the drain was cancelled");
    report(makeVolumeProgress({ step: "drained" }));
  }

  async #drain(term: CommandCall, nodeId: string): Promise<void> {
    const report = (progress: VolumeProgress): void => {
      for (const follower of this.#followers) follower(nodeId, progress);
    };
    const drain = (call: CommandCall): Promise<void> =>
      drainNode(call, nodeId, report).catch((error: unknown) => recordFailure(call, nodeId, error));
    await runConcurrently(
      term.signal,
      [(signal) => drain({ ...term, signal }), (signal) => untilEnded({ ...term, signal }, nodeId)],
      { untilFirst: true },
    ).catch(() => term.clock.sleep(RETRY_MS, term.signal));
  }
}

function untilEnded({ store, signal }: CommandCall, nodeId: string): Promise<void> {
  return untilStored(store, (tx) => !isMovingVolumes(tx.nodes.get(nodeId)), signal);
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
