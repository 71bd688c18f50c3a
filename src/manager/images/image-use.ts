import {
  makeContainerSpec,
  makePlacement,
  makeServiceSpec,
  makeTaskSpec,
  type Cluster,
  type Node,
  type ServiceSpec,
  NodeRole,
} from "../../model/generated/types.ts";
import { availabilityOf } from "../../model/images/availability.ts";
import { imageKey, imageKeyOf, refersTo, splitReference } from "../../model/images/reference.ts";
import { imagesOnlyOn } from "../../model/images/retention.ts";
import { displayName } from "../../model/node/node-name.ts";
import { proxySettings } from "../../model/proxy/settings.ts";
import { IMAGES, storedImages } from "./image-records.ts";
import type { ReadTx } from "../store/store.ts";
import { precondition } from "../validation/refuse.ts";
import { listNames } from "../../base/text.ts";
import { keptView } from "../replicated-store/records/kept-images.ts";
import {
  copyProblem,
  keptIdOf,
  liveHolders,
  missingImageError,
  suitableNodes,
} from "../../model/images/kept.ts";

/**
 * Checks that the store has the spec's image, and adds the digest and platforms to a tag. Call it in
 * the transaction that stores the spec, so that the image cannot be deleted in between.
 */
export function pinStoredImage(tx: ReadTx, spec: ServiceSpec): ServiceSpec {
  const { task } = spec;
  const key = imageKeyOf(task);
  if (key === undefined || !task.container || IMAGES.get(tx, key)) return spec;
  const { image: written } = task.container;
  const reference = splitReference(written);
  const image = storedImages(tx).find((each) => refersTo(reference, each));
  if (!image) {
    precondition(
      `image ${written} is not in the cluster's store: run "skein image push" or "skein up"`,
    );
  }
  const container = { ...task.container, image: `${written}@${image.digest}` };
  const placement = makePlacement({ ...task.placement, platforms: image.platforms });
  return { ...spec, task: { ...task, container, placement } };
}

/** Refuses an image of the store for the proxy unless the store has it. */
export function checkProxyImage(tx: ReadTx, cluster: Cluster, stored: Cluster): void {
  const image = proxySettings(cluster)?.image;
  if (image === undefined || image === proxySettings(stored)?.image) return;
  pinStoredImage(
    tx,
    makeServiceSpec({ task: makeTaskSpec({ container: makeContainerSpec({ image }) }) }),
  );
}

/** A demoted manager deletes its blobs. Call this only for one that the others can fetch them from. */
export function checkImagesKept(tx: ReadTx, node: Node): void {
  const images = storedImages(tx);
  if (images.length === 0) return;
  const managers = tx.nodes.all().filter(({ spec }) => spec.desiredRole === NodeRole.MANAGER);
  const lost = imagesOnlyOn(
    node.id,
    images,
    managers.map(({ id }) => id),
  );
  if (lost.length === 0) return;
  precondition(
    `${displayName(node)} has the only copy of ${listNames(lost.map(imageKey))}: ` +
      'try again when "skein image ls" shows a second one, or remove the image',
  );
}

export function explainImage(tx: ReadTx, serviceId: string): readonly string[] {
  const image = IMAGES.get(tx, imageKeyOf(tx.services.get(serviceId)?.spec.task) ?? "");
  return image
    ? [availabilityOf(image, (id) => tx.nodes.get(id)).sentence]
    : explainCopies(tx, serviceId);
}

function explainCopies(tx: ReadTx, serviceId: string): readonly string[] {
  const [service, view] = [tx.services.get(serviceId), keptView(tx)];
  if (!service) return [];
  const nodes = suitableNodes(service, tx.nodes.all());
  const records = new Set(nodes.flatMap((node) => view.recordOf(keptIdOf(service, node)) ?? []));
  const sentences = [...records].map((record) => {
    const subject = records.size > 1 ? `Its image for ${record.platform}` : "Its image";
    const problem = copyProblem(view, record);
    if (problem !== undefined) return `${subject} is not kept, because ${problem}.`;
    return `${subject} is kept on ${listNames(liveHolders(view, record).map(displayName).sort())}.`;
  });
  const missing = nodes
    .map((node) => missingImageError(view.missingOn(node.id), service, node))
    .find(Boolean);
  return missing ? [...sentences, `${missing}.`] : sentences;
}
