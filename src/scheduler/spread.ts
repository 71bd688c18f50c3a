import { labelOf } from "../model/constraint.ts";
import type { PlacementPreference } from "../model/generated/types.ts";
import { isDown } from "../model/node/condition.ts";
import { isDrainedByUser } from "../model/node/hold.ts";
import { MAX_PREFERENCES } from "../model/task/task-limits.ts";
import { Heap } from "./heap.ts";
import type { NodeInfo } from "./node-info.ts";

/** A node that could take the next task of the group. */
interface Candidate {
  readonly node: NodeInfo;
  /** Result of `NodeInfo.faults` for the group, plus 1 for a nearly full disk. */
  readonly faults: number;
  readonly hasImage: boolean;
  readonly crowding: number;
  /** Number of the service's tasks on the node. Cached, like `totalCount`, for fast comparisons. */
  ownCount: number;
  totalCount: number;
  /** Reserved fraction of the node under `binpack`, otherwise 0. */
  fullness: number;
}

/** Subtree of nodes with equal label values for all higher-level preferences. */
interface Branch {
  /** Number of the service's tasks in the subtree, including tasks on ineligible nodes. */
  readonly taskCount: number;
  /** Candidate for the next task. Undefined if the subtree is full. */
  readonly best: Candidate | undefined;
  /** Updates the ranking after a task was placed on `best`. */
  advance(): void;
}

export interface SpreadOptions {
  readonly serviceId: string;
  readonly preferences: readonly PlacementPreference[];
  /** Checks a node before the first placement. */
  readonly admits: (node: NodeInfo) => boolean;
  /** Rechecks a node after a task was placed on it. */
  readonly admitsMore: (node: NodeInfo) => boolean;
  readonly faultsOf: (node: NodeInfo) => number;
  /** Ranks a node by the peers on it. Placing the group's own tasks does not change it. */
  readonly crowdingOf?: ((node: NodeInfo) => number) | undefined;
  /** Enables bin packing: within a branch, prefer the fullest eligible node. */
  readonly packs: boolean;
  /** Number of tasks to place. No more nodes than this can be chosen, so the rest are not ranked. */
  readonly maxPlacements?: number;
}

/**
 * Builds a tree with one level per spread preference. Each task goes to the branch with the fewest
 * tasks of its service, then to the best node in it, so both fill evenly. A placement takes O(log
 * n).
 */
export function spreadTree(nodes: readonly NodeInfo[], options: SpreadOptions): Branch {
  const keys = options.preferences.flatMap(({ spread }) => spread?.spreadDescriptor ?? []);
  // Older versions accepted any number of preferences.
  return branchOf(nodes, keys.slice(0, MAX_PREFERENCES), options);
}

function branchOf(
  nodes: readonly NodeInfo[],
  [key, ...remainingKeys]: readonly string[],
  options: SpreadOptions,
): Branch {
  if (key === undefined) return new Leaf(nodes, options);
  const groups = new Map<string, NodeInfo[]>();
  for (const node of nodes) {
    const value = labelOf(node.node, key);
    if (value === undefined) return branchOf(nodes, remainingKeys, options); // Ignore non-label keys.
    const group = groups.get(value);
    if (group) group.push(node);
    else groups.set(value, [node]);
  }
  const branches = [...groups.values()].map((group) => branchOf(group, remainingKeys, options));
  return new InnerBranch(branches, options.packs ? isFuller : isBetter);
}

class InnerBranch implements Branch {
  readonly #usable: Heap<Branch>;
  #taskCount: number;

  constructor(branches: readonly Branch[], better: Comparator) {
    this.#taskCount = branches.reduce((sum, { taskCount }) => sum + taskCount, 0);
    this.#usable = new Heap(
      (left, right) =>
        left.taskCount === right.taskCount
          ? isBetterOrAny(left.best, right.best, better)
          : left.taskCount < right.taskCount,
      branches.filter(({ best }) => best !== undefined),
    );
  }

  get taskCount(): number {
    return this.#taskCount;
  }

  get best(): Candidate | undefined {
    return this.#usable.peek()?.best;
  }

  advance(): void {
    this.#taskCount++;
    const chosen = this.#usable.peek();
    chosen?.advance();
    if (chosen?.best === undefined) this.#usable.pop();
    else this.#usable.sinkTop();
  }
}

/** Such a node's tasks stay active until they are replaced. Counting them would push the replacements into other branches. */
function isBeingEmptied({ node }: NodeInfo): boolean {
  return isDown(node) || isDrainedByUser(node);
}

class Leaf implements Branch {
  readonly #candidates: Heap<Candidate>;
  readonly #options: SpreadOptions;
  #taskCount: number;

  constructor(nodes: readonly NodeInfo[], options: SpreadOptions) {
    const { serviceId, admits, faultsOf, crowdingOf, packs, maxPlacements = Infinity } = options;
    const better = packs ? isFuller : isBetter;
    this.#options = options;
    this.#taskCount = 0;
    const candidates: Candidate[] = [];
    let cutoff: Candidate | undefined;
    for (const node of nodes) {
      const candidate = {
        node,
        faults: faultsOf(node),
        hasImage: node.hasPulledFor(serviceId),
        crowding: crowdingOf?.(node) ?? 0,
        ownCount: node.activeOf(serviceId),
        totalCount: node.activeCount,
        fullness: packs ? node.fullness : 0,
      };
      if (candidate.ownCount > 0 && !isBeingEmptied(node)) this.#taskCount += candidate.ownCount;
      // Filters cost far more than a comparison.
      if ((cutoff && better(cutoff, candidate)) || !admits(node)) continue;
      if (candidates.push(candidate) < 2 * maxPlacements) continue;
      candidates.sort((left, right) => (better(left, right) ? -1 : 1));
      candidates.length = maxPlacements;
      cutoff = candidates.at(-1);
    }
    this.#candidates = new Heap(better, candidates);
  }

  get taskCount(): number {
    return this.#taskCount;
  }

  get best(): Candidate | undefined {
    return this.#candidates.peek();
  }

  advance(): void {
    this.#taskCount++;
    const chosen = this.#candidates.peek();
    if (chosen === undefined || !this.#options.admitsMore(chosen.node)) {
      this.#candidates.pop();
      return;
    }
    chosen.ownCount = chosen.node.activeOf(this.#options.serviceId);
    chosen.totalCount = chosen.node.activeCount;
    if (this.#options.packs) chosen.fullness = chosen.node.fullness;
    this.#candidates.sinkTop();
  }
}

/**
 * Prefers fewer failures, then fewer tasks of the service, then a node that has pulled an update's
 * image, then fewer peers, then fewer tasks in total. The node id breaks ties deterministically.
 * Source, except for the image and the peers: swarmkit manager/scheduler nodeLess.
 */
function isBetter(left: Candidate, right: Candidate): boolean {
  if (left.faults !== right.faults) return left.faults < right.faults;
  if (left.ownCount !== right.ownCount) return left.ownCount < right.ownCount;
  if (left.hasImage !== right.hasImage) return left.hasImage;
  if (left.crowding !== right.crowding) return left.crowding < right.crowding;
  if (left.totalCount !== right.totalCount) return left.totalCount < right.totalCount;
  return left.node.id < right.node.id;
}

/** Prefers fewer failures and peers, then higher reservations, then more tasks, to keep other nodes empty. */
function isFuller(left: Candidate, right: Candidate): boolean {
  if (left.faults !== right.faults) return left.faults < right.faults;
  if (left.crowding !== right.crowding) return left.crowding < right.crowding;
  if (left.fullness !== right.fullness) return left.fullness > right.fullness;
  if (left.totalCount !== right.totalCount) return left.totalCount > right.totalCount;
  return left.node.id < right.node.id;
}

type Comparator = (left: Candidate, right: Candidate) => boolean;

function isBetterOrAny(
  left: Candidate | undefined,
  right: Candidate | undefined,
  better: Comparator,
): boolean {
  if (left === undefined || right === undefined) return left !== undefined;
  return better(left, right);
}
