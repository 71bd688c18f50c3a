import type { Problem } from "../../../model/board/messages.ts";
import { PortConfig_Protocol } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import type { Situation } from "../situation.ts";

const REMEDY = {
  tone: "waiting",
  advice: "Free the port, or choose another one, also in the clients' SKEIN_HOST:",
  command: "skein swarm update --token-port PORT",
} as const;

export function tokenPortProblems({ tx }: Situation): readonly Problem[] {
  const port = LABELS.tokenPort.read(tx.clusters.all()[0]?.spec.annotations.labels);
  if (port === 0) return [];
  const failures = tx.nodes.all().flatMap((node) => {
    const failure = LABELS.tokenPortFailure.read(node.description?.engine?.labels);
    if (failure === undefined || !isUp(node)) return [];
    const title = `${nodeName(tx, node.id)} cannot open the port for tokens`;
    const detail = `${failure}.`;
    return { ...REMEDY, key: `token-port/${node.id}`, nodeIds: [node.id], title, detail };
  });
  const published = tx.services.publishing(PortConfig_Protocol.TCP, port).map(({ id, spec }) => ({
    ...REMEDY,
    key: `token-port/${id}`,
    title: `${spec.annotations.name} publishes the port for tokens`,
    detail: `Connections to port ${port} may reach the service instead of a manager.`,
  }));
  return [...failures, ...published];
}
