// A project stays on the digest that a tag had. The leader only reports that the tag has moved.

import { satisfiesAll } from "../constraint.ts";
import type { Cluster, Node, Service, TagCheck, TagCheckTimes } from "../generated/types.ts";
import { IMAGE_LABEL } from "../labels/stack-labels.ts";
import { LABELS } from "../labels/table.ts";
import { isOfProject } from "../task/project-habits.ts";
import { constraintsOf } from "../task/requirements.ts";
import { timestampMs } from "../time.ts";
import { MAX_KEPT, ownerOf, platformOf, sourceOf } from "./kept.ts";
import { hasDigest } from "./pins.ts";
import { isStoredImage, splitReference } from "./reference.ts";
import { hasStop } from "../task/stopped.ts";

const CHECK_INTERVAL_MS = 86_400_000;
const NEWS_INTERVAL_MS = 7 * CHECK_INTERVAL_MS;
/** Longer than any reference that an engine accepts. */
const MAX_SOURCE_CHARS = 512;

export interface CheckedService {
  readonly service: Service;
  readonly check: TagCheck;
}

export interface TagFindings {
  readonly checked: readonly CheckedService[];
  /** When moved tags were last announced. */
  readonly newsMs: number;
}

/** Returns the services whose image `up --pull always` would update, except those of previews, and stopped ones, which it would start. */
export function servicesToCheck(
  cluster: Cluster | undefined,
  services: readonly Service[],
): readonly Service[] {
  if (LABELS.checkImages.read(cluster?.spec.annotations.labels) === "off") return [];
  const isChecked = (service: Service): boolean => {
    const { annotations } = service.spec;
    const source = sourceOf(service);
    return (
      isOfProject(annotations) &&
      !hasStop(service.spec) &&
      !(LABELS.preview.key in annotations.labels) &&
      !hasDigest(annotations.labels[IMAGE_LABEL] ?? "") &&
      isPinnedTag(source)
    );
  };
  return services.filter(isChecked).slice(0, MAX_KEPT);
}

export function isPinnedTag(source: string): boolean {
  const { tag, digest } = splitReference(source);
  return tag !== "" && digest !== "" && source.length <= MAX_SOURCE_CHARS && !isStoredImage(source);
}

export function checkKeyOf(service: Service): string {
  return `${ownerOf(service)} ${sourceOf(service)}`;
}

/** Ignores the platforms of the pinned image, because a newer one may have more. Without services, all nodes count. */
export function platformsFor(services: readonly Service[], nodes: readonly Node[]): string {
  const suits = (node: Node): boolean =>
    services.length === 0 ||
    services.some(({ spec }) => satisfiesAll(node, constraintsOf(spec.task)));
  return [...new Set(nodes.filter(suits).map(platformOf))].filter(Boolean).sort().join();
}

/** The first interval starts with the oldest service, whose `up` has looked its tag up. The clock may have been set back. */
export function isCheckDue(
  { checkedMs }: TagCheckTimes,
  services: readonly Service[],
  nowMs: number,
): boolean {
  const sinceMs = checkedMs || Math.min(...services.map(({ meta }) => timestampMs(meta.createdAt)));
  return services.length > 0 && Math.abs(nowMs - sinceMs) >= CHECK_INTERVAL_MS;
}

export function hasNews({ checked, newsMs }: TagFindings, nowMs: number): boolean {
  return nowMs - newsMs >= NEWS_INTERVAL_MS && checked.some(({ check }) => check.movedMs > newsMs);
}
