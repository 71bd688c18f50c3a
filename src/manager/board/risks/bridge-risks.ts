import { bridgeConstraint, bridgesOf } from "../../../model/host-bridge.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { removalFlags } from "../../recovery/constraint-steps.ts";
import { serviceName } from "../rows.ts";
import type { Fate } from "./forecast.ts";
import { changeOf, type FoundRisk, type RiskView } from "./risk-view.ts";

export function bridgeRisk({ tx }: RiskView, { service }: Fate): FoundRisk | undefined {
  const bridges = bridgesOf(service.spec, tx.networks);
  const [bridge] = bridges;
  if (!bridge) return undefined;
  const name = serviceName(service);
  return {
    key: `bridge:${name}`,
    title: `${name} cannot fail over`,
    detail: `Its network ${bridge.name} is a bridge on ${nodeName(tx, bridge.nodeId)}.`,
    ...changeOf(service, {
      purpose: "To let it run on other nodes",
      compose: (key) => `replace that network of ${key} with "x-skein: { route: NAME:PORT }"`,
      flags: `--route NAME:PORT ${removalFlags([bridgeConstraint(bridge)], bridges)}`,
    }),
  };
}
