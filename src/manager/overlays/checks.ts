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

/** Nodes that have not responded by then are reported as timed out. */
export const CHECK_LIMIT_MS = 10_000;
/** Limit of concurrent checks. More fail with `resourceExhausted`. */
const MAX_CHECKS = 16;

interface Check {
  readonly nodeIds: ReadonlySet<string>;
  readonly findings: Map<string, readonly NetworkFinding[]>;
  readonly answered: Wake;
}

/** A node on the checked network. `tells` is false for Docker Engines, which cannot run checks. */
export interface CheckTarget {
  readonly nodeId: string;
  readonly tells: boolean;
  /** Reason why the node cannot join the network. Reported instead of running the check there. */
  readonly unsupportedReason?: string | undefined;
}

/** Collects the nodes' findings for network checks in progress. */
export class Checks {
  readonly #clock: Clock;
  readonly #open = new Map<string, Check>();
  readonly #limitMs: number;
  #count = 0;

  constructor(clock: Clock, limitMs = CHECK_LIMIT_MS) {
    this.#limitMs = limitMs;
    this.#clock = clock;
  }

  get isFull(): boolean {
    return this.#open.size >= MAX_CHECKS;
  }

  /** Sends the check to each target and waits for all responses, within the time limit. */
  async run(
    networkId: string,
    targets: readonly CheckTarget[],
    send: (nodeId: string, check: OverlayCheck) => boolean,
    signal: AbortSignal,
  ): Promise<CheckNetworkResponse> {
    const id = String(++this.#count);
    const request = makeOverlayCheck({ id, networkId });
    const nodeIds = new Set(
      targets
        .filter(({ unsupportedReason }) => unsupportedReason === undefined)
        .map(({ nodeId }) => nodeId)
        .filter((nodeId) => send(nodeId, request)),
    );
    const check: Check = { nodeIds, findings: new Map(), answered: new Wake() };
    this.#open.set(id, check);
    if (nodeIds.size > 0)
      await check.answered.wait(signal, { clock: this.#clock, ms: this.#limitMs });
    this.#open.delete(id);
    signal.throwIfAborted();
    return makeCheckNetworkResponse({
      nodes: targets.map(({ nodeId, tells, unsupportedReason: detail }) => {
        if (detail !== undefined) {
          const finding = makeNetworkFinding({ kind: "network", subject: networkId, detail });
          return makeNodeFindings({ nodeId, findings: [finding] });
        }
        const fallback = tells
          ? noResponseFinding(networkId, nodeIds.has(nodeId))
          : dockerEngineFinding(networkId);
        return makeNodeFindings({ nodeId, findings: check.findings.get(nodeId) ?? [fallback] });
      }),
    });
  }

  addFindings(nodeId: string, checkId: string, findings: readonly NetworkFinding[]): void {
    const check = this.#open.get(checkId);
    if (check?.nodeIds.has(nodeId) !== true) return;
    check.findings.set(nodeId, findings);
    if (check.findings.size === check.nodeIds.size) check.answered.set();
  }
}

function noResponseFinding(networkId: string, wasSent: boolean): NetworkFinding {
  const detail = wasSent ? "the node has not answered in time" : "the node is not connected";
  return makeNetworkFinding({ kind: "network", subject: networkId, detail });
}

function dockerEngineFinding(networkId: string): NetworkFinding {
  const detail =
    "a Docker Engine cannot run this check: see the other nodes' results for the path to it";
  return makeNetworkFinding({ kind: "network", subject: networkId, ok: true, detail });
}
