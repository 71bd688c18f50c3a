import { setTimeout as sleep } from "node:timers/promises";
import { expectationOf } from "./cells.ts";
import { probesOf, type Probe } from "./probes.ts";
import type { Scene } from "./scene.ts";
import type { Reply, Station } from "./station.ts";
import type { Exception, Expectation } from "./table.ts";

/** A probe can be lost in the burst of the others, so closed cells get more than one. */
const CLOSED_ROUNDS = 2;
const RETRY_PAUSE_MS = 200;

export interface Timing {
  /** Time for all open cells to answer. */
  readonly withinMs: number;
  /** Time for one reply. */
  readonly timeoutMs: number;
}

export interface Result {
  readonly probe: Probe;
  readonly expected: Expectation;
  /** The first answer, or else the last error. */
  readonly reply: Reply;
  /** True if a listener received the call, even if its reply was lost. */
  readonly arrived: boolean;
}

/**
 * Retries the open cells until all have answered. Only then does it probe the others, so that a
 * network that is still being set up cannot pass for a closed one.
 */
export async function measure(
  scene: Scene,
  exceptions: readonly Exception[],
  { withinMs, timeoutMs }: Timing,
): Promise<Result[]> {
  const probes = probesOf(scene);
  const replies = new Map<Probe, Reply>();
  const isOpen = ({ cell }: Probe): boolean => expectationOf(cell, exceptions) === "open";
  const isPending = (probe: Probe): boolean =>
    probe.call !== undefined && !("answer" in (replies.get(probe) ?? {}));

  const deadline = performance.now() + withinMs;
  let pending = probes.filter(isOpen).filter(isPending);
  while (pending.length > 0 && performance.now() < deadline) {
    await send(pending, timeoutMs, replies);
    pending = pending.filter(isPending);
    await sleep(RETRY_PAUSE_MS);
  }
  const closed = probes.filter((probe) => !isOpen(probe));
  for (let round = 0; round < CLOSED_ROUNDS; round++)
    await send(closed.filter(isPending), timeoutMs, replies);

  const lists = await Promise.all(stationsOf(probes).map((each) => each.request("arrivals", null)));
  const arrivals = new Set(lists.flat());
  return probes.map((probe) => ({
    probe,
    expected: expectationOf(probe.cell, exceptions),
    reply: replies.get(probe) ?? { error: "no such address" },
    arrived: arrivals.has(probe.call?.id ?? ""),
  }));
}

function stationsOf(probes: readonly Probe[]): Station[] {
  return [...new Set(probes.map(({ from }) => from))];
}

async function send(
  probes: readonly Probe[],
  timeoutMs: number,
  replies: Map<Probe, Reply>,
): Promise<void> {
  await Promise.all(
    stationsOf(probes).map(async (station) => {
      const own = probes.filter(({ from }) => from === station);
      const calls = own.map(({ call }) => call!);
      const received = await station.request("call", { calls, timeoutMs });
      for (const [index, probe] of own.entries()) replies.set(probe, received[index]!);
    }),
  );
}

function isReached({ probe, reply }: Result): boolean {
  return "answer" in reply && reply.answer === probe.answer;
}

/** Returns what happened if the result contradicts the table. */
function violationOf(result: Result): string | undefined {
  const { expected, reply, arrived } = result;
  if (isReached(result)) return expected === "closed" ? "is open" : undefined;
  if ("answer" in reply) return `is answered by ${reply.answer}`;
  if (expected === "open") return `is closed (${reply.error}${arrived ? ", but arrives" : ""})`;
  return expected === "closed" && arrived ? "arrives, without a reply" : undefined;
}

/** Describes the wrong cells, with one line for all protocols and sources that fail alike. */
export function violationsOf(results: readonly Result[]): string[] {
  const groups = new Map<string, Map<string, Set<string>>>();
  for (const result of results) {
    const violation = violationOf(result);
    if (violation === undefined) continue;
    const { cell, from } = result.probe;
    const key = `${cell.target}, ${cell.port} port, ${cell.placement} node ${violation}`;
    const sources = groups.get(key) ?? new Map<string, Set<string>>();
    const protocols = sources.get(from.name) ?? new Set<string>();
    groups.set(key, sources.set(from.name, protocols.add(`${cell.protocol}${cell.family}`)));
  }
  return [...groups].map(([key, sources]) => {
    const parts = [...sources].map(([name, protocols]) => `${name} ${[...protocols].join("/")}`);
    return `${key} from ${parts.join(", ")}`;
  });
}

/** Lists the listeners of closed cells that no probe has reached. */
export function unreachedListeners(results: readonly Result[]): string[] {
  const reached = new Set(results.filter(isReached).map(({ probe }) => probe.listener));
  const listeners = new Set(results.map(({ probe }) => probe.listener));
  return [...listeners].filter((listener) => !reached.has(listener));
}
