import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { NodeRole, type KeptImage, type Node, type Task } from "../../../model/generated/types.ts";
import {
  liveHolders,
  loginOf,
  ownerOf,
  platformOf,
  sourceOf,
  suitableNodes,
  type KeptId,
  type KeptView,
} from "../../../model/images/kept.ts";
import { hasDigest } from "../../../model/images/pins.ts";
import { splitReference } from "../../../model/images/reference.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { takesTasks } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { isWitness } from "../../../model/node/witness.ts";
import { timestampMs } from "../../../model/time.ts";
import { imageUses, isRunning, wantedCopies, type ImageUse } from "./uses.ts";

/** A job's runs renew the copy of a tag at most this often. */
const JOB_RENEWAL_MS = 3_600_000;

/** A copy that one manager should make. Workers make none, because other nodes would run it. */
export interface KeepJob {
  readonly id: KeptId;
  readonly registryAuth: string;
  readonly limitBytes: number;
  readonly hasCopy: boolean;
  /** The manager has the copy's platform. */
  readonly isNative: boolean;
  /** The manager could get a task with this image, so its engine may pull it. */
  readonly mayPull: boolean;
  /** The engine may have the image from another owner, so the registry must accept this one's login. */
  readonly needsProof: boolean;
  /** The newest task that runs the image on the manager. */
  readonly task: Task | undefined;
}

/** Returns the jobs of one manager. Those that need no registry come first. */
export function keepJobs(view: VolumeView, kept: KeptView, nodeId: string): readonly KeepJob[] {
  const nodes = view.nodes.all();
  const managers = nodes.filter(isKeeper).sort((a, b) => (a.id < b.id ? -1 : 1));
  const self = managers.find(({ id }) => id === nodeId);
  if (!self || kept.limitBytes === 0) return [];
  const jobs = [...imageUses(view).values()].flatMap((use) =>
    wantedCopies(use, nodes).flatMap((id) => {
      const record = kept.recordOf(id);
      if (!record && kept.isFull()) return [];
      const hasCopy = liveHolders(kept, record).length > 0;
      if (hasCopy && !mayHaveMoved(use, record)) return [];
      const order = managers.toSorted((a, b) => rankOf(use, id, a) - rankOf(use, id, b));
      const earlier = order.slice(0, order.indexOf(self));
      if (!earlier.every((each) => record?.failedIds.includes(each.id))) return [];
      const isNative = platformOf(self) === id.platform;
      return {
        id,
        ...accessOf(view, use),
        limitBytes: kept.limitBytes,
        hasCopy,
        isNative,
        mayPull: use.services.some((each) => suitableNodes(each, [self]).length > 0),
        task: isNative ? newestTaskOn(use, self) : undefined,
      };
    }),
  );
  return jobs.sort((a, b) => Number(!a.task) - Number(!b.task));
}

function isKeeper(node: Node): boolean {
  return (
    node.role === NodeRole.MANAGER &&
    takesTasks(node) &&
    !isWitness(node) &&
    hasFeature(node, FEATURES.keptImages)
  );
}

/** A manager tries once all with a lower rank have failed. The one with the newest task is first. */
function rankOf(use: ImageUse, { platform }: KeptId, node: Node): number {
  return platformOf(node) === platform ? -createdMs(newestTaskOn(use, node)) : 1;
}

function newestTaskOn({ tasks }: ImageUse, { id }: Node): Task | undefined {
  return tasks
    .filter((task) => task.nodeId === id && isRunning(task))
    .sort((a, b) => createdMs(b) - createdMs(a))[0];
}

function createdMs(task: Task | undefined): number {
  return timestampMs(task?.meta.createdAt);
}

/** Each new task pulls a tag again. */
function mayHaveMoved({ source, tasks }: ImageUse, record: KeptImage | undefined): boolean {
  const keptMs = timestampMs(record?.copy?.pushedAt);
  return (
    !hasDigest(source) &&
    tasks.some((task) => createdMs(task) > keptMs + (task.jobIteration ? JOB_RENEWAL_MS : 0))
  );
}

function accessOf(
  view: VolumeView,
  { owner, source, services, tasks }: ImageUse,
): Pick<KeepJob, "registryAuth" | "needsProof"> {
  // During an update, the service's login may be for another registry than an old task's image.
  const logins = [
    ...services.filter((each) => sourceOf(each) === source).map(loginOf),
    ...tasks.map(({ spec }) => spec.container?.pullOptions?.registryAuth),
  ];
  const registryAuth = logins.find(Boolean) ?? "";
  const { name } = splitReference(source);
  const isPrivateElsewhere = view.services
    .all()
    .filter((each) => ownerOf(each) !== owner && loginOf(each) !== "")
    .some((each) => splitReference(sourceOf(each)).name === name);
  const isOfDeployer = services.every(({ spec }) =>
    [LABELS.confined, LABELS.deployersImage].some((row) => row.isSet(spec.annotations.labels)),
  );
  return { registryAuth, needsProof: isOfDeployer || (isPrivateElsewhere && registryAuth === "") };
}
