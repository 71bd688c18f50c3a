import type { Row } from "./script.ts";

const OVERLAY = "m network create -d overlay --attachable";
const SERVICE = "m service create -d --no-resolve-image";
/** A template for one field of a container's endpoint on the network `back`. */
const onBack = (field: string): string => `'{{.NetworkSettings.Networks.back.${field}}}'`;

export const SETUP: readonly Row[] = [
  [`${OVERLAY} --subnet 10.97.1.0/24 back && ${OVERLAY} front && ${OVERLAY} --internal inner`],
  ["m network create -d overlay closed && m network create mine"],
  // Docker's virtual IPs need IPVS, which the test machine may not have.
  [
    `${SERVICE} --name web --network back --endpoint-mode dnsrr --constraint node.role==manager $IDLE`,
  ],
  ["m service ps web --format '{{.CurrentState}}'", /^Running/, "eventually"],
];

export const RUN: readonly Row[] = [
  ["m run --rm --network back $IMAGE $PING tasks.web"],
  ["w run -d --name fixed --network back --network-alias db --ip 10.97.1.50 $IDLE"],
  ['w inspect -f "$NETWORKS" fixed', "back: back"],
  [`w inspect -f ${onBack("IPAMConfig.IPv4Address")} fixed`, "10.97.1.50"],
  [`w inspect -f ${onBack("DriverOpts")} fixed`, "map[]"],
  ["w inspect -f '{{.Config.Labels}} {{.HostConfig.Dns}}' fixed", "map[] []"],
  ["m run --rm --network back --ip 10.97.1.51 $IMAGE $PING db", /from 10.97.1.50/, "eventually"],
  ["w network connect back fixed", /^failed: .*fixed is already attached to network back/],
  [
    "w network inspect -v -f '{{len .Services.web.Tasks}} {{len .Peers}} {{.Scope}}' back",
    "1 2 swarm",
    "eventually",
  ],
  ["w stop fixed && w start fixed && w exec fixed ip -o -4 address", /10.97.1.50/],
  ["w run --rm --network closed $IMAGE true", /^failed: .*not manually attachable/],
  ["w run --rm --network nowhere $IMAGE true", /^failed: .*network nowhere not found/],
  ["m run --rm --name self --network inner $IMAGE $PING self"],
  ["m network create -d overlay mine", /^failed: .*network with name mine already exists/],
  ["m ps --filter is-task=true --format '{{.Names}}'", /^web\.1\.\w+$/],
];

export const CONNECT: readonly Row[] = [
  [
    "m run -d --name near --network mine --network-alias close $IDLE && m run -d --name late --network mine $IDLE",
  ],
  ["m ps --filter is-task=false --format '{{.Names}}'", "late\nnear"],
  ["m network connect --alias cache --driver-opt k=v back late && m network connect front late"],
  ['m inspect -f "$NETWORKS" late', "mine: back front mine"],
  [`m inspect -f ${onBack("DriverOpts")} late`, "map[k:v]"],
  ['m exec late sh -c "$PING web && $PING close && $PING cache"'],
  ["m exec late nslookup -type=a web 127.0.0.11", /Address: 10\.97\.1\./],
  ["w exec fixed $PING cache", /1 packets received/, "eventually"],
  ["m network rm front", /^failed: .*is in use by task/],
  ["m network disconnect back late && m exec late $PING web", /^failed: .*bad address/],
  ["m network disconnect back late", /^failed: .*is not connected/],
  ["m network disconnect front late && m exec late $PING near"],
  [
    "m create --name unstarted $IMAGE $PING web && m network connect back unstarted && m network connect front unstarted",
  ],
  ["m network disconnect front unstarted && m start -a unstarted"],
  ['m inspect -f "$NETWORKS" unstarted', /: back bridge$/],
  ["w run -d --name by-id --network $(m network inspect -f '{{.ID}}' front) $IDLE"],
  [
    'w restart by-id && w exec by-id $PING by-id >/dev/null && w inspect -f "$NETWORKS" by-id',
    /: front$/,
  ],
  ["w inspect -f '{{len .HostConfig.NetworkMode}} {{.Config.Labels}}' by-id", "25 map[]"],
  ["w stop by-id"],
  ["m network rm front", "front", "eventually"],
  ['m run -d --name retry --restart on-failure:1 --network back $IMAGE sh -c "$PING web; exit 1"'],
  ["m logs retry | grep -c '1 packets received'", "2", "eventually"],
];

const COMPOSE_FILE = `
x-idle: &idle { image: $IMAGE, command: sleep 1000, stop_signal: KILL }
services:
  app: { <<: *idle, networks: [one, two, plain] }
  db: { <<: *idle, networks: { one: { aliases: [sql] } } }
  side: { <<: *idle, networks: [plain] }
networks:
  one: { driver: overlay, attachable: true }
  two: { driver: overlay, attachable: true }
  plain: {}`;

export const COMPOSE: readonly Row[] = [
  [`echo "${COMPOSE_FILE}" > compose.yml && compose up -d`],
  ['m exec shop-app-1 sh -c "$PING db && $PING sql && $PING side"'],
  ["compose up -d 2>&1 | grep -c Running", "3"],
  ["sed -i 's/one: { aliases: .sql/two: { aliases: [moved/' compose.yml && compose up -d"],
  ['m inspect -f "$NETWORKS" shop-db-1', "shop_two: shop_two"],
  ["m exec shop-app-1 $PING moved"],
  ["compose down"],
  ["m network ls -q --filter name=shop", "", "eventually"],
];

/** Docker answers these only after a timeout or a gossip round, or only in its newest versions. */
export const SKEIN_ONLY: readonly Row[] = [
  ["m run --rm --network back --ip 10.97.1.50 $IMAGE true", /^failed: .*10.97.1.50 is in use/],
  ["m run --rm --network back $IMAGE $PING 10.97.1.50"],
  [`${OVERLAY} --ipv6 --subnet 10.97.6.0/24 --subnet fd97::/64 dual`],
  ["w run --rm --network dual --ip 10.1.1.1 $IMAGE true", /^failed: .*is in no subnet/],
  [
    "m run -d --name six --network dual --ip6 fd97::50 $IDLE && m exec six ip -o address",
    /10\.97\.6\..*fd97::50/s,
  ],
  ["w run --rm --network dual $IMAGE ping -c1 fd97::50"],
  ["w run --rm --network dual $IMAGE $PING six"],
  [
    "m rename six seven && m network connect --link web:linked back seven && m exec seven $PING linked",
  ],
  ["w run --rm --network dual $IMAGE ping -6 -c1 seven", /from fd97::50/, "eventually"],
  [
    `${SERVICE} --name job --network name=back,driver-opt=k=v --constraint node.role==manager --health-cmd false --health-start-period 1h --stop-signal KILL $IMAGE sh -c "$PING tasks.web; sleep 1000"`,
  ],
  [
    "m inspect -f '{{.Status.State}} {{len .Status.ContainerStatus.ContainerID}}' $(m service ps -q job)",
    "starting 64",
    "eventually",
  ],
  ["m logs $(m ps -qf name=job)", /1 packets received/, "eventually"],
  [`m inspect -f ${onBack("DriverOpts")} $(m ps -qf name=job)`, "map[k:v]"],
  // The engine alone can start a container only while the node still uses its networks.
  ["m run -d --name other --network dual $IDLE"],
  ["m stop seven && engine start seven"],
  ["w exec fixed $PING seven", /1 packets received/, "eventually"],
  ["m rm -f seven other && m network rm dual"],
  ["m run -d --name always --restart always --network back $IDLE"],
  ["m service rm job"],
];

/** Needs Engine 28. */
export const INTERFACE_NAME: Row = [
  "m run --rm --network name=back,driver-opt=com.docker.network.endpoint.ifname=lan7 $IMAGE ip -o link",
  /: lan7@/,
];

export const BEHIND_FIREWALL: readonly Row[] = [
  ["m exec always $PING fixed", /1 packets received/, "eventually"],
  ["w exec fixed $PING always", /1 packets received/, "eventually"],
  [
    `${SERVICE} --name site -p 8080:80 --constraint node.role==worker --stop-signal KILL $IMAGE httpd -f -h /etc`,
  ],
  ["timeout 5 busybox wget -Y off -qO- http://$ADDRESS:8080/hosts", /localhost/, "eventually"],
  [
    "m rm -f late near >/dev/null && m network create spare >/dev/null && m network prune -f",
    /^(?!.*ingress).*spare/s,
  ],
  [
    "m network create spare >/dev/null && m network create --label x kept >/dev/null && m network prune -f --filter 'label!=x'",
    /^(?!.*(ingress|kept)).*spare/s,
  ],
  ["engine network inspect ingress && m network create mine"],
  ["m network connect mine always && m swarm leave --force && m exec always $PING always"],
];
