import { MAX_PORT } from "../../../../base/notation/host-port.ts";
import type { Located, Position } from "../located.ts";
import { childContext, choice, integer, record, text, typed, type FieldContext } from "./read.ts";

/** A port published on every node ("ingress") or only on nodes that run a task ("host"). */
export interface PublishedPort {
  readonly at: Position;
  readonly name?: string;
  readonly target: number;
  /** Undefined lets the swarm choose. */
  readonly published: number | undefined;
  readonly protocol: string;
  readonly mode: "ingress" | "host";
  /** Host address or subnet, as written. The managers' validation checks it. */
  readonly address?: string;
}

const PROTOCOLS = ["tcp", "udp", "sctp"];
const REMEDY = 'use "PUBLISHED:TARGET[/PROTOCOL]", such as "8080:80", or the long form';

const longPort = record(
  {
    target: integer(1),
    published: text,
    protocol: choice("tcp", "udp", "sctp"),
    mode: choice("ingress", "host"),
    name: text,
    host_ip: text,
  },
  { ignored: { app_protocol: "a swarm does not inspect traffic" } },
);

/** Reads ports in short or long syntax, expanding ranges. */
export function ports(node: Located, context: FieldContext): readonly PublishedPort[] | undefined {
  if (node.kind !== "list") {
    context.report.error(node.at, context.path, `must be a list: ${REMEDY}`);
    return undefined;
  }
  return node.items.flatMap((item, index) => {
    const itemContext = { ...context, path: `${context.path}.${index}` };
    return item.kind === "scalar"
      ? readShortPort(item.text, item.at, itemContext)
      : readLongPort(item, itemContext);
  });
}

function readLongPort(node: Located, context: FieldContext): readonly PublishedPort[] {
  const port = longPort(node, context);
  if (!port) return [];
  const { at, target, published, protocol = "tcp", mode = "ingress", name, host_ip: ip } = port;
  if (target === undefined) {
    context.report.error(at, `${context.path}.target`, "is missing: the port inside the container");
    return [];
  }
  const address = hostAddress(ip, at, context);
  const range = isFixed(published) ? portRange(published) : undefined;
  if (target > MAX_PORT || (isFixed(published) && range?.length !== 1)) {
    context.report.error(
      at,
      context.path,
      `the long syntax requires single ports from 1 to ${MAX_PORT}`,
    );
    return [];
  }
  typed(range?.[0] ?? 0, childContext(context, "published"));
  return [
    {
      at,
      target,
      published: range?.[0],
      protocol,
      mode,
      ...(name !== undefined && { name }),
      ...address,
    },
  ];
}

/** Source: Compose Specification, ports, short syntax. */
function readShortPort(raw: string, at: Position, context: FieldContext): readonly PublishedPort[] {
  const [numbers = "", protocolText = "tcp", ...rest] = raw.split("/");
  const protocol = protocolText.toLowerCase();
  const [, ip, publishedText, targetText = ""] =
    /^(?:(\[[^\]]*\]|\d+\.\d+\.\d+\.\d+):)?(?:([\d-]*):)?([\d-]+)$/.exec(numbers.trim()) ?? [];
  const targets = portRange(targetText);
  const published = publishedText ? portRange(publishedText) : undefined;
  if (
    !targets ||
    (publishedText && !published) ||
    rest.length > 0 ||
    !PROTOCOLS.includes(protocol)
  ) {
    context.report.error(at, context.path, `${JSON.stringify(raw)} is not a valid port: ${REMEDY}`);
    return [];
  }
  const address = hostAddress(ip, at, context);
  const port = (target: number, publishedPort: number | undefined): PublishedPort => ({
    at,
    target,
    published: publishedPort,
    protocol,
    mode: "ingress",
    ...address,
  });
  const [only = 0] = targets;
  if (published && targets.length === 1)
    return published.map((publishedPort) => port(only, publishedPort));
  if (published && published.length !== targets.length) {
    const message = `the ranges of ${JSON.stringify(raw)} differ in length: use ranges of equal length`;
    context.report.error(at, context.path, message);
    return [];
  }
  return targets.map((target, index) => port(target, published?.[index]));
}

/** False if the swarm chooses the published port. */
function isFixed(published: string | undefined): published is string {
  return published !== undefined && published !== "" && published !== "0";
}

/** Warns, because the same file opens the port to everyone when Docker's CLI deploys it. */
function hostAddress(
  ip: string | undefined,
  at: Position,
  { report, path }: FieldContext,
): Pick<PublishedPort, "address"> {
  if (ip === undefined || ip === "") return {};
  const address = ip.replace(/^\[(.+)\]$/, "$1");
  const message = /^[0.:]+$/.test(address)
    ? `${address} alone means all IPv4 and IPv6 addresses: for one IP version, set host_ip to 0.0.0.0/0 or ::/0`
    : `the port is published only on ${address}: docker stack deploy ignores this address and opens the port`;
  report.warn(at, path, message);
  return { address };
}

function portRange(raw: string): readonly number[] | undefined {
  const [, first = "", last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(raw) ?? [];
  const [from, to] = [Number(first), Number(last)];
  if (first === "" || from < 1 || to > MAX_PORT || to < from) return undefined;
  return Array.from({ length: to - from + 1 }, (_, offset) => from + offset);
}
