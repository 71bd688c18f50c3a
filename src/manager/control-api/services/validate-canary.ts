import {
  PortConfig_PublishMode,
  type PortConfig,
  type Service,
  type ServiceSpec,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { hasCanary } from "../../orchestrator/update/canary-specs.ts";
import { invalid } from "../../validation/refuse.ts";

/** The routing mesh has one target per port, so the stable tasks would fail for the whole pause. */
export function checkCanaryPorts(service: Service): void {
  if (!hasCanary(service)) return;
  const keyOf = ({ publishedPort, protocol }: PortConfig): string => `${publishedPort}/${protocol}`;
  const targets = new Map(
    meshPortsOf(service.previousSpec).map((port) => [keyOf(port), port.targetPort]),
  );
  for (const port of meshPortsOf(service.spec)) {
    const before = targets.get(keyOf(port)) ?? port.targetPort;
    if (before === port.targetPort) continue;
    invalid(
      `a canary cannot change the target of port ${port.publishedPort} from ${before} to ${port.targetPort}, ` +
        `because that applies to all tasks at once. Set ${LABELS.canary.key}=0 for this update`,
    );
  }
}

function meshPortsOf(spec: ServiceSpec | undefined): readonly PortConfig[] {
  return (spec?.endpoint?.ports ?? []).filter(
    ({ publishMode, publishedPort }) =>
      publishMode === PortConfig_PublishMode.INGRESS && publishedPort !== 0,
  );
}
