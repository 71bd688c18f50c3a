import {
  makeCheckNetworkResponse,
  makeNetworkFinding,
  makeNodeFindings,
  makeOverlayCheck,
  type CheckNetworkResponse,
  type NetworkFinding,
  type OverlayCheck,
} from "../../model/generated/types.ts";
import type { Clock } from "../../system/clock.ts";
import { Wake } from "../../system/async/wake.ts";

/** For so long the nodes' findings are waited for. */
export const CHECK_LIMIT_MS = 10_000;
/** Checks at once: more only look at the same. */
const MAX_CHECKS = 16;

interface Check {
  readonly nodeIds: ReadonlySet<string>;
  readonly findings: Map<string, readonly NetworkFinding[]>;
  readonly wake: Wake;
}

/** A node that carries a network; an engine of Docker's by itself cannot be asked. */
export interface CheckTarget {
  readonly nodeId: string;
  readonly tells: boolean;
}

/** Checks of networks that wait for what nodes find. */
export class Checks {
  readonly #clock: Clock;
  readonly #open = new Map<string, Check>();
  #count = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isFull(): boolean {
    return this.#open.size >= MAX_CHECKS;
  }

  /** Has nodes asked by `ask`, and waits until all have answered, or for as long as that is sensible. */
  async run(
    networkId: string,
    targets: readonly CheckTarget[],
    send: (nodeId: string, check: OverlayCheck) => boolean,
    signal: AbortSignal,
  ): Promise<CheckNetworkResponse> {
    const id = String(++this.#count);
    const request = makeOverlayCheck({ id, networkId });
    const nodeIds = new Set(
      targets.map(({ nodeId }) => nodeId).filter((nodeId) => send(nodeId, request)),
    );
    const check: Check = { nodeIds, findings: new Map(), wake: new Wake() };
    this.#open.set(id, check);
    let timedOut = false;
    const cancel = this.#clock.after(CHECK_LIMIT_MS, () => {
      timedOut = true;
      check.wake.set();
    });
    try {
      while (!timedOut && check.findings.size < nodeIds.size && !signal.aborted)
        await check.wake.wait(signal);
      signal.throwIfAborted();
    } finally {
      cancel();
      this.#open.delete(id);
    }
    return makeCheckNetworkResponse({
      nodes: targets.map(({ nodeId, tells }) => {
        const fallback = tells
          ? noResponseFinding(networkId, nodeIds.has(nodeId))
          : dockerEngineFinding(networkId);
        return makeNodeFindings({ nodeId, findings: check.findings.get(nodeId) ?? [fallback] });
      }),
    });
  }

  /** A node has answered. */
  addFindings(nodeId: string, checkId: string, findings: readonly NetworkFinding[]): void {
    const check = this.#open.get(checkId);
    if (check?.nodeIds.has(nodeId) !== true) return;
    check.findings.set(nodeId, findings);
    check.wake.set();
  }
}

function noResponseFinding(networkId: string, wasSent: boolean): NetworkFinding {
  const detail = wasSent ? "the node has not answered in time" : "the node is not connected";
  return makeNetworkFinding({ kind: "network", subject: networkId, detail });
}

function dockerEngineFinding(networkId: string): NetworkFinding {
  const detail = "a Docker Engine, which does not tell: see how the others find the path to it";
  return makeNetworkFinding({ kind: "network", subject: networkId, ok: true, detail });
}
