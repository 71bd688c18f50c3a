import { errorCodeOf } from "../../../base/errors.ts";
import type { NetworkFinding, OverlayEndpoint } from "../../../model/generated/types.ts";
import type { AttachedContainer } from "../../engine/engine-networks.ts";
import {
  connectionTrials,
  firstAddress,
  lookupTrial,
  type Source,
  type Trial,
} from "../../overlay/failures/traffic-trials.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { OverlayPlan } from "../../overlay/overlay-plan.ts";
import type { Kernel, NetworkNamespace } from "../kernel/kernel.ts";
import type { RulesSync } from "../sync/rules-sync.ts";

export interface TrafficDeps {
  readonly kernel: Pick<Kernel, "probeFrom">;
  readonly plan: OverlayPlan;
  readonly rules: Pick<RulesSync, "containerAt">;
}

/**
 * Looks up a name and connects to other tasks from one local container. A container that exits
 * during the check yields no findings.
 */
export async function trafficFindings(
  deps: TrafficDeps,
  network: NetworkPlan,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  const source = findSource(deps, network);
  if (source === undefined) return [];
  const run = async (
    namespace: NetworkNamespace,
    trials: readonly Trial[],
  ): Promise<readonly NetworkFinding[]> => {
    const probes = trials.flatMap((trial) => trial.probes);
    const results = [...(await deps.kernel.probeFrom(namespace, probes, signal))];
    if (results.length === 0) return [];
    return trials.flatMap((trial) => trial.judge(results.splice(0, trial.probes.length)));
  };
  const inside = { pid: source.container.pid };
  const lookup = lookupTrial(deps.plan, network, source);
  const connections = connectionTrials(deps.plan, network, source);
  // Tasks on the ingress network accept connections only from the nodes.
  const runs = network.ingress
    ? [run(inside, [lookup]), run("host", connections)]
    : [run(inside, [lookup, ...connections])];
  try {
    const findings = (await Promise.all(runs)).flat();
    return containerOf(deps, source.endpoint) === undefined ? [] : findings;
  } catch (error) {
    if (errorCodeOf(error) === "notFound") return [];
    throw error;
  }
}

/** Prefers a serving task, because it is the least likely to exit. */
function findSource(deps: TrafficDeps, { id }: NetworkPlan): Source | undefined {
  const sources = deps.plan.endpointsOn(id).flatMap((endpoint) => {
    const container = containerOf(deps, endpoint);
    return container ? [{ container, endpoint }] : [];
  });
  return sources.find(({ endpoint }) => endpoint.serving && endpoint.serviceId) ?? sources[0];
}

function containerOf(
  { rules }: TrafficDeps,
  { networkId, addresses }: OverlayEndpoint,
): AttachedContainer | undefined {
  return rules.containerAt(networkId, firstAddress(addresses));
}
