import type { VNode } from "preact";
import type { BoardSites } from "../../model/board/details.ts";
import { usePolled } from "../data/hooks.ts";
import type { ViewProps } from "../data/scene.ts";
import { Table } from "./table.tsx";

const POLL_MS = 3000;

export function SiteList({ scene }: ViewProps): VNode {
  const { value: sites, error } = usePolled<BoardSites>("sites", POLL_MS);
  return (
    <div class="sites">
      {error !== undefined && <p class="warning">{error}</p>}
      {sites && <Routes {...sites} scene={scene} />}
      {sites && sites.ports.length > 0 && <Ports {...sites} />}
      {sites && <Entry {...sites} />}
    </div>
  );
}

function Routes({ proxy, routes, scene }: BoardSites & ViewProps): VNode {
  const faultOf = (url: string): string | undefined => {
    const site = scene.state.summary.sites?.find(({ name }) => url.endsWith(`//${name}`));
    return site && site.state !== "working"
      ? `${site.state}${site.detail && `: ${site.detail}`}`
      : undefined;
  };
  const rows = routes.map(({ url, serviceId, target, state, isWorking, certificate }) => ({
    key: `${serviceId}/${url}`,
    cells: [
      url,
      <a href={`#/services/${serviceId}`}>{target}</a>,
      <span class={isWorking && !faultOf(url) ? "" : "error"}>{faultOf(url) ?? state}</span>,
      certificate,
    ],
  }));
  return (
    <>
      <h2>Routes</h2>
      <p class="note">{proxy}</p>
      {rows.length > 0 && (
        <Table columns={["Site", "Leads to", "State", "Certificate"]} rows={rows} />
      )}
    </>
  );
}

function Ports({ ports }: BoardSites): VNode {
  const rows = ports.map(({ port, serviceId, target, addresses }) => ({
    key: `${target}/${port}`,
    cells: [port, <a href={`#/services/${serviceId}`}>{target}</a>, addresses],
  }));
  return (
    <>
      <h2>Published ports</h2>
      <Table columns={["Port", "Leads to", "Open"]} rows={rows} />
    </>
  );
}

function Entry({ entry, entryNodes }: BoardSites): VNode {
  const rows = entryNodes.map(({ nodeId, name, addresses, isListed, reason }) => ({
    key: nodeId,
    cells: [
      <a href={`#/nodes/${nodeId}`}>{name}</a>,
      addresses.join(", ") || "none",
      `${isListed ? "yes" : "no"}${reason && `: ${reason}`}`,
    ],
  }));
  return (
    <>
      <h2>Entry addresses</h2>
      <p class="note">{entry}</p>
      <Table columns={["Node", "Addresses", "Listed"]} rows={rows} />
    </>
  );
}
