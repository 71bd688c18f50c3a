import { memoize } from "../../base/object/memoize.ts";
import { MAX_PORT } from "../../base/notation/host-port.ts";
import { isAllAddresses } from "./schema/host-subnets.ts";
import type { Labels } from "./schema/label.ts";
import { LABELS } from "./table.ts";

// With a suffix, the label `skein.publish` applies to some ports and overrides the plain label:
// `.5432`, `.8000-8010/udp`, or `.target-80/tcp` for a port whose number the cluster chooses.

/** Bounds the size of each node's nftables rules. */
export const MAX_PUBLISH_LABELS = 256;

/** A port as a spec requests it. */
export interface RequestedPort {
  /** tcp, udp or sctp */
  readonly protocol: string;
  /** Zero if the cluster or the engine chooses the number. */
  readonly published: number;
  readonly target: number;
}

interface PortSelector {
  readonly byTarget: boolean;
  readonly first: number;
  readonly last: number;
  /** Undefined selects all protocols. */
  readonly protocol: string | undefined;
}

export interface PublishRule {
  readonly label: string;
  readonly value: string;
  /** Undefined for the plain label. */
  readonly selector: PortSelector | undefined;
  /** Sorted canonical CIDRs; undefined for all addresses. Empty for an invalid value, which closes the port. */
  readonly subnets: readonly string[] | undefined;
}

/** Thousands of tasks share one labels object. */
const rulesOf = memoize((labels: Labels): readonly PublishRule[] =>
  Object.keys(labels)
    .filter((label) => LABELS.publish.matches(label))
    .sort()
    .flatMap((label) => ruleOf(label, labels[label] ?? "") ?? []),
);

/** Returns the rules of the labels with a valid key, sorted by key. */
export function publishRules(labels: Labels | undefined): readonly PublishRule[] {
  return labels ? rulesOf(labels) : [];
}

export function isPublishLabel(label: string): boolean {
  return ruleOf(label, "") !== undefined;
}

function ruleOf(label: string, value: string): PublishRule | undefined {
  const { key, suffix } = LABELS.publish;
  const match = label.startsWith(key) && suffix?.pattern.exec(label.slice(key.length));
  if (!match) return undefined;
  const [, target, from, to = from, protocol] = match;
  const [first, last] = [Number(from), Number(to)];
  if (last < first || last > MAX_PORT) return undefined;
  const selector =
    from === undefined ? undefined : { byTarget: target !== undefined, first, last, protocol };
  const subnets = LABELS.publish.read({ [key]: value }) ?? [];
  return { label, value, selector, subnets: isAllAddresses(subnets) ? undefined : subnets };
}

/** False for the plain label. */
export function selects({ selector }: PublishRule, port: RequestedPort): boolean {
  if (selector?.byTarget !== (port.published === 0)) return false;
  const number = selector.byTarget ? port.target : port.published;
  const isInRange = selector.first <= number && number <= selector.last;
  return isInRange && (selector.protocol ?? port.protocol) === port.protocol;
}

/** Returns the subnets of a port, or undefined if it is published on all addresses. */
export function hostSubnetsOf(
  labels: Labels | undefined,
  port: RequestedPort,
): readonly string[] | undefined {
  const rules = publishRules(labels);
  const rule = rules.find((each) => selects(each, port)) ?? rules.find((each) => !each.selector);
  return rule?.subnets;
}
