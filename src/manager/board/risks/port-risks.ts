import type { Node, Service } from "../../../model/generated/types.ts";
import { containsIp, parseIpAddress, parseIpSubnet } from "../../../model/ip-address.ts";
import { dataPathAddressOf } from "../../../model/labels/data-path.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isPublicAddress } from "../../../model/node/public-address.ts";
import { PROTOCOL_NAMES } from "../../../model/task/port-key.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import { publishedPorts, type PublishedPort } from "../published-ports.ts";
import { serviceName } from "../rows.ts";
import { changeOf, type FoundRisk, type RiskView } from "./risk-view.ts";

/** Default ports of databases, caches and queues. */
const DATABASE_PORTS = new Map([
  [1433, "SQL Server"],
  [1521, "Oracle"],
  [2379, "etcd"],
  [3306, "MySQL"],
  [5432, "Postgres"],
  [5672, "RabbitMQ"],
  [5984, "CouchDB"],
  [6379, "Redis"],
  [8086, "InfluxDB"],
  [8123, "ClickHouse"],
  [9042, "Cassandra"],
  [9092, "Kafka"],
  [9200, "Elasticsearch"],
  [11211, "Memcached"],
  [26257, "CockroachDB"],
  [27017, "MongoDB"],
]);

/** Reports the port of a database that answers at a public address. */
export function portRisks(view: RiskView, service: Service): readonly FoundRisk[] {
  const all = publishedPorts(service).flatMap((published) => {
    const program = DATABASE_PORTS.get(published.port.targetPort);
    const address = program && publicAddressOf(view, service, published);
    return address ? { published, program, address } : [];
  });
  const [open] = all;
  if (!open) return [];
  const { published, program, address } = open;
  const name = serviceName(service);
  return [
    {
      key: `port:${name}`,
      title: `${name} is open to the internet`,
      detail: `Port ${published.name} leads to ${program}'s port, and is published at ${address}. Published ports bypass ufw and firewalld.`,
      ...changeOf(service, {
        purpose: "Other services do not need it. To close it",
        compose: (key) =>
          `remove ${all.map((each) => each.published.name).join(" and ")} from the ports of ${key}`,
        flags: all.map((each) => removalFlag(each.published)).join(" "),
      }),
    },
  ];
}

/** The flag removes only a port with the same protocol and mode. */
function removalFlag({ port: { targetPort, protocol }, isOnHost }: PublishedPort): string {
  const name = PROTOCOL_NAMES[protocol];
  return `--publish-rm ${isOnHost ? `mode=host,target=${targetPort},protocol=${name}` : `${targetPort}/${name}`}`;
}

function publicAddressOf(
  { tx }: RiskView,
  { id }: Service,
  port: PublishedPort,
): string | undefined {
  const hosts = (): readonly Node[] =>
    tx.tasks
      .ofService(id)
      .filter(isWanted)
      .flatMap(({ nodeId }) => tx.nodes.get(nodeId) ?? []);
  return (port.isOnHost ? hosts() : tx.nodes.all())
    .flatMap((node) => [
      node.status.addr,
      dataPathAddressOf(node),
      LABELS.publicAddress.read(node.spec.annotations.labels) ?? "",
      ...(LABELS.entry.read(node.spec.annotations.labels) ?? []),
    ])
    .find((address) => isPublicAddress(address) && isPublishedAt(port, address));
}

function isPublishedAt({ subnets }: PublishedPort, text: string): boolean {
  const address = parseIpAddress(text);
  if (subnets === undefined || !address) return true;
  return subnets
    .flatMap((each) => parseIpSubnet(each) ?? [])
    .some((each) => containsIp(each, address));
}
