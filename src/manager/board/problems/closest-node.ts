import type { BoardNode, BoardTask } from "../../../model/board/messages.ts";
import { bytesText } from "../../../model/board/text.ts";

type Amount = Pick<BoardTask, "memory" | "cpus">;

function shortageOn(node: BoardNode, { memory, cpus }: Amount): Amount {
  return {
    memory: Math.max(0, memory + node.reservedMemory - node.memory),
    cpus: Math.max(0, Math.round((cpus + node.reservedCpus - node.cpus) * 1000) / 1000),
  };
}

/** Ranks like the scheduler, by the largest missing share. Undefined if any node has room. */
export function closestText(nodes: readonly BoardNode[], needed: Amount): string | undefined {
  const [closest] = nodes
    .filter(({ state }) => state === "ready")
    .sort((left, right) => missingShare(left, needed) - missingShare(right, needed));
  if (!closest || missingShare(closest, needed) === 0) return undefined;
  return `a node with ${amountText(needed)} free. ${closest.name} comes closest: it lacks ${amountText(shortageOn(closest, needed))}.`;
}

export function missingShare(node: BoardNode, needed: Amount): number {
  const { memory, cpus } = shortageOn(node, needed);
  return Math.max(
    needed.memory > 0 ? memory / needed.memory : 0,
    needed.cpus > 0 ? cpus / needed.cpus : 0,
  );
}

function amountText({ memory, cpus }: Amount): string {
  const parts = memory > 0 ? [bytesText(memory)] : [];
  if (cpus > 0) parts.push(cpus === 1 ? "1 CPU" : `${cpus} CPUs`);
  return parts.join(" and ");
}
