import type { Integer } from "../../base/integer.ts";
import { formatDuration } from "../../base/notation/duration.ts";
import { INSPECT_FLAGS } from "../../cli/objects/inspection.ts";
import { settingsOf } from "../../model/labels/table.ts";
import { settingText } from "../../cli/format/objects/setting-text.ts";
import { defineCommand, orRefuse, refuse } from "../../cli/command.ts";
import type { Cluster, Swarm } from "../../cli/engine-api/swarm.ts";
import { renderInspection } from "../../cli/format/inspect.ts";

export const inspect = defineCommand({
  name: "inspect",
  usage: "[OPTIONS]",
  summary: "Display the settings of the swarm",
  details: "The join tokens are omitted. Use 'join-token' to print them.",
  examples: [
    ["skein swarm inspect --pretty", "Human-readable output"],
    [
      "skein swarm inspect --format '{{.Spec.Orchestration.TaskHistoryRetentionLimit}}'",
      "One value, for a script",
    ],
  ],
  seeAlso: [
    "skein swarm update   change the settings",
    "skein info           show this node's swarm status",
  ],
  arity: { least: 0, most: 0 },
  flags: INSPECT_FLAGS,
  run: async ({ client, stdout }, { format, pretty = false }) => {
    if (pretty && format !== undefined) {
      refuse(
        "--format is incompatible with human friendly format: use one of --format and --pretty",
      );
    }
    const { JoinTokens: _tokens, ...swarm } = await client.get<Swarm>("/swarm");
    stdout.write(pretty ? prettySwarm(swarm) : orRefuse(renderInspection([swarm], format, stdout)));
  },
});

function prettySwarm({
  ID,
  Spec: spec,
  DefaultAddrPool,
  SubnetSize,
  DataPathPort,
}: Cluster): string {
  const logs = spec.TaskDefaults?.LogDriver;
  const options = Object.entries(logs?.Options ?? {}).map(([key, value]) => `${key}=${value}`);
  const rows: readonly (readonly [name: string, value: string | Integer])[] = [
    ["Cluster ID", ID],
    ["Task history limit", spec.Orchestration?.TaskHistoryRetentionLimit ?? 0],
    ["Dispatcher heartbeat", formatDuration(spec.Dispatcher?.HeartbeatPeriod ?? 0)],
    ["Certificate expiry", formatDuration(spec.CAConfig?.NodeCertExpiry ?? 0)],
    ["Snapshot interval", spec.Raft?.SnapshotInterval ?? 0],
    ["Old snapshots kept", spec.Raft?.KeepOldSnapshots ?? 0],
    ["Log entries kept", spec.Raft?.LogEntriesForSlowFollowers ?? 0],
    ["Default log driver", logs?.Name ? [logs.Name, ...options].join(" ") : "engine default"],
    ["Autolock managers", String(spec.EncryptionConfig?.AutoLockManagers === true)],
    [
      "Default address pool",
      `${(DefaultAddrPool ?? []).join(", ")} split into /${SubnetSize ?? 0}${DefaultAddrPool?.some((pool) => pool.includes(":")) ? " and /64" : ""}`,
    ],
    ["Data path port", DataPathPort ?? 0],
    ...settingsOf("cluster").map(
      (row) => [row.setting.title, settingText(row, spec.Labels)] as const,
    ),
  ];
  const width = Math.max(...rows.map(([name]) => name.length)) + 2;
  return rows.map(([name, value]) => `${`${name}:`.padEnd(width)}${value}\n`).join("");
}
