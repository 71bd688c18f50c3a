import { findProxy } from "../../../model/proxy/proxy-service.ts";
import { PortConfig_PublishMode } from "../../../model/generated/types.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

/** True if visitors reach the cluster through several nodes. */
function hasVisitors({ tx }: RiskView): boolean {
  return (
    findProxy(tx.services) !== undefined ||
    tx.services
      .all()
      .some(({ endpoint }) =>
        endpoint?.ports.some(({ publishMode }) => publishMode === PortConfig_PublishMode.INGRESS),
      )
  );
}

/** Returns undefined if no visitors are sent to the node. */
export function entryOutlook(
  view: RiskView,
  nodeId: string,
  keepsQuorum: boolean,
): { readonly holds: boolean; readonly text: string } | undefined {
  const { nodes, jobs } = view.entry;
  const listed = nodes.filter(({ isListed }) => isListed);
  if (!listed.some((each) => each.nodeId === nodeId) || !hasVisitors(view)) return undefined;
  const job = jobs.find(({ isApplied }) => isApplied);
  const stays = (because: string) => ({
    holds: false,
    text: `Visitors are still sent to it, because ${because}.`,
  });
  if (listed.length === 1) return stays("no other node is on the entry list");
  if (jobs.length === 0) return stays("no job applies the entry list");
  if (!job) return stays("the job that applies the entry list has not succeeded");
  if (!keepsQuorum) return stays("the entry list does not change without a quorum");
  return { holds: true, text: `${job.name} sends visitors to the other nodes.` };
}

export function entryRisks(view: RiskView): readonly FoundRisk[] {
  if (view.entry.jobs.length > 0 || !hasVisitors(view)) return [];
  return [
    {
      key: "entry",
      title: "Visitors would still be sent to a failed node",
      detail: "Its address stays in DNS, and clients that pick it get no answer.",
      advice:
        'Add a job with "x-skein: { run_on: entry }" that updates DNS. Accept this risk if a load balancer or keepalived checks the nodes.',
    },
  ];
}
