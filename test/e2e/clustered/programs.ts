import { readFileSync } from "node:fs";
import type { ImageName } from "../projects/debian-images.ts";
import { blocksOf } from "../recovery/page.ts";

export interface Program extends Members {
  /** Compose files. They name each image by a variable such as ETCD_IMAGE. */
  readonly files: readonly string[];
  readonly images: readonly ImageName[];
}

/** Software that forms its own cluster. The scripts run in a member's container. */
export interface Members {
  /** Each role has the services ROLE1 to ROLE3. Those of the first run the scripts. */
  readonly roles: readonly [string, ...string[]];
  /** Succeeds if this member sees a cluster of three that can lose any one. */
  readonly isWhole: string;
  /** Runs once, on the new cluster. */
  readonly prepare?: string;
  /** Succeeds only if the cluster has acknowledged the write of the key $1. */
  readonly write: string;
  /** Prints all keys, from this member's own copy where the program allows that. */
  readonly read: string;
  /** Also writes through a member that has just lost its network, which exposes asynchronous replication. */
  readonly writesWhileCut?: boolean;
}

const [ETCD = ""] = blocksOf("reference/volumes.md", "Members of a replicated database", "yaml");

function fixture(name: string): string {
  return readFileSync(`test/fixtures/clustered/${name}.yaml`, "utf8");
}

/** Calls RabbitMQ's HTTP API, with a POST if there is a body. */
function rabbit(path: string, body?: object): string {
  const data = body
    ? `--header Content-Type:application/json --post-data ${JSON.stringify(JSON.stringify(body))}`
    : "";
  const login = `--header "Authorization: Basic ${btoa("guest:guest")}"`;
  return `wget -qO- ${login} ${data} http://127.0.0.1:15672/api/${path}`;
}

const QUEUE = { name: "keys", vhost: "/", durable: true, auto_delete: false };
const MESSAGE = { routing_key: "keys", payload: "$1", payload_encoding: "string" };

export const PROGRAMS = {
  etcd: {
    files: [ETCD],
    images: ["etcd"],
    roles: ["etcd"],
    isWhole: "etcdctl endpoint health --cluster",
    write: "etcdctl --command-timeout 2s put $1 1",
    read: "etcdctl get --prefix --keys-only --consistency s key",
  },
  rabbitmq: {
    files: [fixture("rabbitmq")],
    images: ["rabbitmq"],
    roles: ["rabbit"],
    isWhole: `[ $(${rabbit("nodes?columns=running")} | grep -o true | wc -l) = 3 ]`,
    prepare: rabbit("definitions", {
      queues: [{ ...QUEUE, arguments: { "x-queue-type": "quorum" } }],
    }),
    write: `${rabbit("exchanges/%2f/amq.default/publish", { ...MESSAGE, properties: { delivery_mode: 2 } })} | grep '"routed":true'`,
    read: rabbit("queues/%2f/keys/get", {
      count: 10_000,
      ackmode: "ack_requeue_true",
      encoding: "auto",
    }),
  },
  galera: {
    files: [fixture("galera")],
    images: ["galera"],
    roles: ["galera"],
    isWhole: `mariadb -Ne "show status where variable_name in ('wsrep_cluster_size', 'wsrep_local_state_comment')" | cut -f2 | sort | xargs | grep -x '3 Synced'`,
    prepare: `mariadb -e "create database shop; create table shop.item (name char(20) primary key)"`,
    write: `mariadb -e "insert into shop.item values ('$1')"`,
    read: `mariadb -Ne "select name from shop.item"`,
  },
  sentinel: {
    files: [fixture("sentinel")],
    images: ["redis"],
    roles: ["redis", "sentinel"],
    isWhole: `redis-cli info replication | grep -E 'master_link_status:up|connected_slaves:2'
      for n in 1 2 3; do
        redis-cli -h sentinel$n -p 26379 info sentinel | grep 'status=ok.*slaves=2,sentinels=3'
        [ $(redis-cli -h sentinel$n -p 26379 sentinel replicas main | grep -cxE 'slave|ok') = 6 ]
      done`,
    // Redis replicates after it has answered, so only WAIT acknowledges a write.
    write: `for n in 1 2 3; do
        master=$(timeout 1 redis-cli -h sentinel$n -p 26379 sentinel get-master-addr-by-name main | head -1)
        [ -z "$master" ] || break
      done
      printf 'set %s 1\\nwait 1 2000\\n' $1 | timeout 4 redis-cli -h $master | xargs | grep -x 'OK [12]'`,
    read: "redis-cli keys '*'",
  },
} satisfies Record<string, Program>;
