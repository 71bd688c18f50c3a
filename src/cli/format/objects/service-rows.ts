import type { PortConfig } from "../../engine-api/network.ts";
import type { Service, ServiceMode, ServiceSpec } from "../../engine-api/service.ts";
import { displayedImage } from "../image-name.ts";
import type { ListingStyle, Row } from "../listing.ts";
import { naturalOrder } from "../natural-order.ts";
import { hostSubnetsOf, type RequestedPort } from "../../../model/labels/port-addresses.ts";
import { subnetText } from "../../../model/labels/schema/host-subnets.ts";
import { requestedPortOf } from "../../spec/publish-labels.ts";

const SHORT_ID = 12;

/** Source: docker, cli/command/service/formatter.go. */
export const SERVICE_STYLE: ListingStyle = {
  table: "{{.ID}}\t{{.Name}}\t{{.Mode}}\t{{.Replicas}}\t{{.Image}}\t{{.Ports}}",
  headings: {
    ID: "ID",
    Name: "NAME",
    Mode: "MODE",
    Replicas: "REPLICAS",
    Image: "IMAGE",
    Ports: "PORTS",
  },
};

export function sortServices(services: readonly Service[]): readonly Service[] {
  return [...services].sort((a, b) => naturalOrder(a.Spec.Name ?? "", b.Spec.Name ?? ""));
}

export function serviceRow(service: Service): Row {
  const { Spec: spec, Endpoint: endpoint } = service;
  return {
    ID: service.ID.slice(0, SHORT_ID),
    Name: spec.Name ?? "",
    Mode: modeName(spec.Mode ?? {}),
    Replicas: replicasText(service),
    Image: displayedImage(spec.TaskTemplate.ContainerSpec?.Image ?? ""),
    Ports: portsText(endpoint?.Ports ?? [], spec),
  };
}

export function modeName(mode: ServiceMode): string {
  if (mode.Global) return "global";
  if (mode.ReplicatedJob) return "replicated job";
  if (mode.GlobalJob) return "global job";
  return "replicated";
}

/** Formats `running/desired`, followed by the per-node limit or the job's completions. */
export function replicasText({ Spec: spec, ServiceStatus: status }: Service): string {
  if (!status) return "";
  const { RunningTasks: running, DesiredTasks: desired, CompletedTasks: completed } = status;
  const count = `${running}/${desired}`;
  const { Mode: mode = {}, TaskTemplate: task } = spec;
  if (mode.ReplicatedJob) {
    return `${count} (${completed}/${mode.ReplicatedJob.TotalCompletions ?? desired} completed)`;
  }
  if (mode.GlobalJob) return `${count} (${completed}/${desired + completed} completed)`;
  const maxPerNode = task.Placement?.MaxReplicas ?? 0;
  return mode.Replicated && maxPerNode > 0 ? `${count} (max ${maxPerNode} per node)` : count;
}

/**
 * Formats ingress ports as `*:8080->80/tcp`, merging consecutive ports into ranges. A restricted
 * port has its addresses instead of the star.
 * Source: docker, cli/command/service/formatter.go Ports.
 */
export function portsText(ports: readonly PortConfig[], spec?: ServiceSpec): string {
  const ingress = ports.filter((port) => port.PublishMode === "ingress");
  const sorted = [...ingress].sort(
    (a, b) => protocolRank(a) - protocolRank(b) || (a.PublishedPort ?? 0) - (b.PublishedPort ?? 0),
  );
  const ranges: {
    published: number;
    target: number;
    length: number;
    protocol: string;
    host: string;
  }[] = [];
  const hostOf = hostFormatter(spec);
  for (const port of sorted) {
    const { PublishedPort = 0, TargetPort = 0, Protocol = "tcp" } = port;
    const host = hostOf(port);
    const last = ranges.at(-1);
    const follows =
      last?.protocol === Protocol &&
      last.host === host &&
      last.published + last.length === PublishedPort &&
      last.target + last.length === TargetPort;
    if (last && follows) last.length++;
    else {
      ranges.push({
        published: PublishedPort,
        target: TargetPort,
        length: 1,
        protocol: Protocol,
        host,
      });
    }
  }
  return ranges
    .map(({ published, target, length, protocol, host }) => {
      const span = (from: number): string =>
        length > 1 ? `${from}-${from + length - 1}` : `${from}`;
      return `${host}:${span(published)}->${span(target)}/${protocol}`;
    })
    .join(", ");
}

/** Returns a function that formats the addresses of an allocated port: `*`, `127.0.0.1` or `[::1,10.0.0.0/8]`. */
function hostFormatter(spec: ServiceSpec | undefined): (port: PortConfig) => string {
  const keyOf = ({ protocol, published }: RequestedPort): string => `${published}/${protocol}`;
  const fixed = new Set((spec?.EndpointSpec?.Ports ?? []).map(requestedPortOf).map(keyOf));
  return (allocated) => {
    const port = requestedPortOf(allocated);
    const request = fixed.has(keyOf(port)) ? port : { ...port, published: 0 };
    const text = hostSubnetsOf(spec?.Labels, request)?.map(subnetText).join(",") ?? "*";
    return /^[\d./*]+$/.test(text) ? text : `[${text}]`;
  };
}

function protocolRank({ Protocol: protocol = "tcp" }: PortConfig): number {
  return ["tcp", "udp", "sctp"].indexOf(protocol);
}
