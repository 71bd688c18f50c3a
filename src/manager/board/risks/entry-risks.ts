import { listNames } from "../../../base/text.ts";
import { capitalized } from "../../../model/board/text.ts";
import { findProxy } from "../../../model/proxy/proxy-service.ts";
import { PortConfig_PublishMode } from "../../../model/generated/types.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { serviceName } from "../rows.ts";
import { reactivationFor, secondNode } from "./constraint-risks.ts";
import type { Fate } from "./forecast.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";
import { proxySettings } from "../../../model/proxy/settings.ts";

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
  stuckJobs: readonly Fate[] = [],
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
  const stuck = stuckJobs.find(({ task }) => task.nodeId === nodeId);
  if (stuck) return stays(`${serviceName(stuck.service)} can run on no other node`);
  return { holds: true, text: `${job.name} sends visitors to the other nodes.` };
}

export function entryRisks(view: RiskView, stuckJobs: readonly Fate[] = []): readonly FoundRisk[] {
  if (!hasVisitors(view)) return [];
  if (view.entry.jobs.length > 0)
    return [
      ...[...Map.groupBy(stuckJobs, ({ service }) => service.id).values()].flatMap(
        (own) => stuckJobRisk(view, own) ?? [],
      ),
      ...plainDnsRisks(view),
    ];
  return [
    {
      key: "entry",
      title: "Visitors would still be sent to a failed node",
      detail: "Its address stays in DNS, and clients that pick it get no answer.",
      advice:
        "Accept this risk if a load balancer or keepalived checks the nodes. To get a floating IP, or let Skein update DNS:",
      command: "skein entry enable PROVIDER",
    },
  ];
}

/** Only a job with names is known to write DNS. A cluster that trusts a balancer has one in front of it. */
function plainDnsRisks({ tx, entry }: RiskView): readonly FoundRisk[] {
  const proxy = proxySettings(tx.clusters.all()[0]);
  if (proxy?.trustedProxies ?? proxy?.proxyProtocolSenders) return [];
  if (entry.nodes.filter(({ isListed }) => isListed).length < 2) return [];
  const proxied = tx.services
    .all()
    .filter(({ spec }) => spec.task.container?.env.includes("PROXIED=true"))
    .map(serviceName);
  const names = entry.jobs.flatMap((job) => (proxied.includes(job.name) ? [] : job.names));
  if (names.length === 0) return [];
  return [
    {
      key: "plain-dns",
      title: "Some visitors would wait for minutes if a node lost power",
      detail: `DNS has the nodes' own addresses for ${listNames(names)}. A browser keeps waiting for a silent address, even after that has left DNS.`,
      advice:
        "To use an address that stays reachable, choose keepalived, hetzner, or cloudflare with --proxied:",
      command: "skein entry enable PROVIDER",
    },
  ];
}

export function refusedNameRisks({ entry }: RiskView): readonly FoundRisk[] {
  const followed = new Set(entry.jobs.flatMap(({ names }) => names));
  const refused = new Set(entry.jobs.flatMap(({ refusedNames }) => refusedNames));
  return [...refused]
    .filter((name) => !followed.has(name))
    .map((name) => ({
      key: `entry-name:${name.replace("*", "_")}`,
      title: `Skein does not update the DNS records of ${name}`,
      detail: "A deployer has routed this name, and only an admin can add one.",
      advice: "If it should lead to this cluster:",
      command: `skein entry add '${name}'`,
    }));
}

/** `fates` are those of one job. With one listed node, the job would have no address to apply. */
function stuckJobRisk(view: RiskView, fates: readonly Fate[]): FoundRisk | undefined {
  const [first] = fates;
  if (!first || view.entry.nodes.filter(({ isListed }) => isListed).length < 2) return undefined;
  const name = serviceName(first.service);
  const hosts = listNames(fates.map(({ task }) => nodeName(view.tx, task.nodeId)).sort());
  const change = first.obstacles.includes("constraint")
    ? secondNode(view, first)
    : reactivationFor(view, first);
  return {
    key: `entry:${name}`,
    title: `${name} cannot run if ${fates.length > 1 ? "one of " : ""}${hosts} fails`,
    detail: `Visitors would still be sent to that node. ${capitalized(first.error)}.`,
    serviceId: first.service.id,
    ...(change ?? { advice: "To add a node:", command: "skein node add root@HOST" }),
  };
}
