import { satisfiesAll } from "../constraint.ts";
import type { Cluster, KeptImage, MissingImages, Node, Service } from "../generated/types.ts";
import { STACK_LABEL } from "../labels/stack-labels.ts";
import { LABELS } from "../labels/table.ts";
import { isDown } from "../node/condition.ts";
import { FEATURES, hasFeature } from "../node/features.ts";
import { displayName } from "../node/node-name.ts";
import { constraintsOf, goArchitecture, supportsPlatform } from "../task/requirements.ts";
import { holdersOf } from "./availability.ts";
import { storeReference } from "./reference.ts";
import { ownValue } from "../../base/object/own-value.ts";

/** The name of every copy. A spec cannot use it, because the catalog does not list the copies. */
export const KEPT_NAME = "skein-kept";
/** Bounds the records, which every manager keeps in memory. */
export const MAX_KEPT = 1000;

export type KeptId = Pick<KeptImage, "owner" | "source" | "platform">;

/** The stored state of the kept images. */
export interface KeptView {
  readonly nodeOf: (id: string) => Node | undefined;
  readonly recordOf: (id: KeptId) => KeptImage | undefined;
  readonly missingOn: (nodeId: string) => MissingImages | undefined;
  /** 0 if keeping is off. */
  readonly limitBytes: number;
  /** True at `MAX_KEPT` records. */
  readonly isFull: () => boolean;
}

export function keptKey({ owner, source, platform }: KeptId): string {
  return `${owner} ${platform} ${source}`;
}

export function keptLimitOf(cluster: Cluster | undefined): number {
  return LABELS.keepImages.read(cluster?.spec.annotations.labels);
}

export function ownerOf({ id, spec }: Service): string {
  const stack = spec.annotations.labels[STACK_LABEL];
  return stack ? `stack:${stack}` : `service:${id}`;
}

export function sourceOf({ spec }: Service): string {
  return spec.task.container?.image ?? "";
}

export function loginOf({ spec }: Service): string {
  return spec.task.container?.pullOptions?.registryAuth ?? "";
}

/** Returns "" unless the node has reported a plausible platform. */
export function platformOf(node: Node | undefined): string {
  const { os = "", architecture = "" } = node?.description?.platform ?? {};
  const platform = `${os}/${goArchitecture(architecture).replace(/^armv(\d)l$/, "arm/v$1")}`;
  return /^\w{1,16}(\/\w{1,16}){1,2}$/.test(platform) ? platform : "";
}

/** Names the copy that a task of the service would use on the node. */
export function keptIdOf(service: Service, node: Node | undefined): KeptId {
  return { owner: ownerOf(service), source: sourceOf(service), platform: platformOf(node) };
}

/** Returns "" without a copy. */
export function copyReference(record: KeptImage | undefined): string {
  return record?.copy ? storeReference({ ...record.copy, tag: "" }) : "";
}

/** Returns the nodes that satisfy the service's constraints and platforms, in any condition. */
export function suitableNodes({ spec }: Service, nodes: readonly Node[]): readonly Node[] {
  const platforms = spec.task.placement?.platforms ?? [];
  return nodes.filter(
    (node) => supportsPlatform(node, platforms) && satisfiesAll(node, constraintsOf(spec.task)),
  );
}

/** Returns the managers that can serve the copy now. A downgraded one has deleted its blobs. */
export function liveHolders(view: KeptView, record: KeptImage | undefined): readonly Node[] {
  return (record?.copy ? holdersOf(record.copy, view.nodeOf) : []).filter(
    (node) => !isDown(node) && hasFeature(node, FEATURES.keptImages),
  );
}

/** Returns why no manager except `failedId` can serve the copy. */
export function copyProblem(view: KeptView, record: KeptImage, failedId = ""): string | undefined {
  const holders = liveHolders(view, record);
  if (holders.some(({ id }) => id !== failedId)) return undefined;
  if (holders[0]) return `only ${displayName(holders[0])} has the kept image`;
  return record.error || "no manager that is up has the kept image";
}

/** Returns the error of a standby, or of a node for an entry job, that has failed to get the image. */
export function missingImageError(
  missing: MissingImages | undefined,
  service: Service,
  node: Node,
): string | undefined {
  if (!hasFeature(node, FEATURES.keptImages)) return undefined;
  const error = ownValue(missing?.errors ?? {}, sourceOf(service));
  return error && `${displayName(node)} cannot get the image: ${error}`;
}

/**
 * Returns why the node would need the registry to start the service, after the loss of `failedId`.
 * Returns undefined also if no manager has tried to keep the image.
 */
export function keepingObstacle(
  view: KeptView,
  service: Service,
  node: Node,
  failedId?: string,
): string | undefined {
  const record = view.recordOf(keptIdOf(service, node));
  const problem =
    missingImageError(view.missingOn(node.id), service, node) ??
    (record && copyProblem(view, record, failedId));
  if (problem !== undefined || !record || hasFeature(node, FEATURES.keptImages)) return problem;
  return `${displayName(node)} needs ${FEATURES.keptImages.requirement} to use the kept image`;
}

/** Shared layers count once. */
export function keptBytes(records: readonly KeptImage[]): number {
  const blobs = records.flatMap(({ copy }) => copy?.blobs ?? []);
  const sizes = new Map(blobs.map(({ digest, size }) => [digest, size]));
  return [...sizes.values()].reduce((sum, size) => sum + size, 0);
}
