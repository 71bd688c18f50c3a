import type { VNode } from "preact";
import {
  RESOURCES,
  gaugeText,
  userTexts,
  type HostGauges,
  type HostResource,
} from "../../model/board/hosts.ts";
import { capitalized, counted } from "../../model/board/text.ts";
import { Table } from "../cluster/table.tsx";
import { usePolled } from "../data/hooks.ts";
import { percent } from "../data/scene.ts";

const POLL_MS = 5000;
const MAX_HOSTS = 12;
const COLUMNS = ["Host", ...RESOURCES.map(capitalized)];

export function HostUsage(): VNode {
  const { value: hosts = [], error } = usePolled<readonly HostGauges[]>("hosts", POLL_MS);
  const omitted = hosts.length - MAX_HOSTS;
  return (
    <>
      {error !== undefined && <p class="warning">{error}</p>}
      {hosts.length > 0 && <HostTable hosts={hosts.slice(0, MAX_HOSTS)} />}
      {omitted > 0 && <small>This list omits {counted(omitted, "less busy host")}.</small>}
    </>
  );
}

export function HostTable({ hosts }: { hosts: readonly HostGauges[] }): VNode {
  const rows = hosts.map((host) => ({
    key: host.id,
    cells: [
      <a href={`#/nodes/${host.id}`}>{host.name}</a>,
      ...RESOURCES.map((resource) => <Meter host={host} resource={resource} />),
    ],
  }));
  return (
    <div class="host-usage">
      <Table columns={COLUMNS} rows={rows} />
    </div>
  );
}

function Meter({ host, resource }: { host: HostGauges; resource: HostResource }): VNode {
  const gauge = host[resource];
  if (!gauge) return <>unknown</>;
  return (
    <>
      {gaugeText(resource, gauge)}
      <div class="meter">
        <i style={{ width: percent(Math.min(gauge.used, gauge.total), gauge.total) }} />
      </div>
      {userTexts(resource, gauge).map((text) => (
        <small>{text}</small>
      ))}
    </>
  );
}
