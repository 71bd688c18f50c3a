import { X509Certificate } from "node:crypto";
import { SKEIN_COMMIT, SKEIN_VERSION } from "../../base/version.ts";
import { counter, gauge, type MetricFamily } from "../../system/metrics.ts";
import type { Daemon } from "../daemon.ts";
import type { Member } from "../membership/member.ts";

const DAY_MS = 86_400_000;
const STATES = ["inactive", "pending", "active", "error", "locked"] as const;

/** Reads only local state, so it also works without a quorum. */
export function nodeMetrics(daemon: Daemon, nowMs: number): readonly MetricFamily[] {
  const { member } = daemon;
  const manager = member?.manager;
  const { localState } = daemon.status();
  return [
    gauge("skein_build_info", "Version of the daemon.", [
      [{ version: SKEIN_VERSION, commit: SKEIN_COMMIT }, 1],
    ]),
    gauge(
      "skein_node_state",
      "1 for the current membership state.",
      STATES.map((state) => [{ state }, Number(state === localState)]),
    ),
    gauge("swarm_node_manager", "1 if this node runs a manager.", manager !== undefined),
    gauge("swarm_manager_leader", "1 on the leader.", manager?.status().leading === true),
    ...(member ? memberMetrics(member, nowMs) : []),
    ...(member ? networkMetrics(daemon) : []),
    ...(member?.hasManagerRole === true ? backupMetrics(member) : []),
    ...(manager?.collectMetrics() ?? []),
  ];
}

function memberMetrics(member: Member, nowMs: number): readonly MetricFamily[] {
  const { state, facts, credentials } = member;
  // `Certificates.inspectRoot` would reject a root that expires soon.
  const rootExpiryMs = Date.parse(new X509Certificate(credentials.root).validTo);
  return [
    gauge("swarm_node_info", "Identity of this node.", [
      [{ swarm_id: state.clusterId, node_id: state.nodeId }, 1],
    ]),
    gauge("skein_agent_session_open", "1 if the agent has a session.", member.hasSession),
    gauge(
      "skein_network_excluded_peers",
      "Silent nodes that get no traffic.",
      member.excludedPeerCount,
    ),
    gauge("skein_engine_up", "1 if the engine answers.", !member.isEngineMissing),
    gauge("skein_certificate_expiry_days", "Days until a certificate expires.", [
      [{ certificate: "node" }, (facts.notAfterMs - nowMs) / DAY_MS],
      [{ certificate: "root" }, (rootExpiryMs - nowMs) / DAY_MS],
    ]),
  ];
}

function networkMetrics({ hostNetworks }: Daemon): readonly MetricFamily[] {
  const { hits = 0, misses = 0, bytes = 0 } = hostNetworks?.dnsCacheStats() ?? {};
  return [
    gauge(
      "skein_network_firewall_flushed",
      "1 if the engine's firewall rules are gone.",
      hostNetworks?.networks.isFirewallFlushed === true,
    ),
    counter("skein_dns_cache_lookups_total", "Lookups of outside names in the DNS cache.", [
      [{ result: "hit" }, hits],
      [{ result: "miss" }, misses],
    ]),
    gauge("skein_dns_cache_bytes", "Approximate memory of the DNS cache.", bytes),
  ];
}

function backupMetrics({ backupStatus }: Member): readonly MetricFamily[] {
  if (!backupStatus) return [];
  const { isFailing, lastSuccessMs } = backupStatus;
  return [
    gauge("skein_backup_failing", "1 if the latest scheduled backup failed.", isFailing),
    gauge(
      "skein_backup_last_success_timestamp_seconds",
      "Unix time of the latest scheduled backup.",
      lastSuccessMs / 1000,
    ),
  ];
}
