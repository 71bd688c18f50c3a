import type { Contender } from "../swarm/contender.ts";

export const PROJECT = "shop";
/** `single` and `pair` are web servers with one and two replicas. */
export const PARTS = ["single", "pair", "cache", "db"] as const;
export type Part = (typeof PARTS)[number];

/** The hosts on which each service starts. */
export type Layout = Readonly<Record<Part, readonly string[]>>;

export const PORTS = { single: 8081, pair: 8082 };
/** Lists `web`, and the names of the cache and the database, each if it answers within a second. */
export const BACKENDS_PATH = "/cgi-bin/backends";

/** Compose turns `$$` into `$`. */
const SERVER = `mkdir -p /www/cgi-bin; hostname >/www/index.html
cat >/www${BACKENDS_PATH} <<'END'
#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\nweb\\n'
for name in cache db; do (timeout 1 wget -qO /dev/null http://$$name/ 2>/dev/null && echo $$name) & done
wait
END
chmod +x /www${BACKENDS_PATH}; trap exit TERM; httpd -p 80 -h /www; sleep 100000 & wait`;

/**
 * Returns the Compose file. Each service runs on nodes with its label, which sets the layout.
 * Docker's virtual IPs and routing mesh need IPVS, so it gets `dnsrr` and host ports.
 * With `isLocalFirst`, a host of Skein answers from its own replica too.
 */
export function composeFile(side: Contender["name"], image: string, isLocalFirst: boolean): string {
  const isDocker = side === "docker";
  const service = (part: Part, replicas = 1): object => ({
    image,
    command: ["sh", "-c", SERVER],
    restart: "unless-stopped",
    deploy: {
      replicas,
      placement: { constraints: [`node.labels.${part}==yes`] },
      ...(isDocker && { endpoint_mode: "dnsrr" }),
      ...(isLocalFirst && { labels: { "skein.mesh": "local-first" } }),
    },
  });
  const ports = (published: number): readonly unknown[] => [
    isDocker ? { published, target: 80, mode: "host" } : `${published}:80`,
  ];
  const services = {
    single: { ...service("single"), ports: ports(PORTS.single) },
    pair: { ...service("pair", 2), ports: ports(PORTS.pair) },
    cache: service("cache"),
    db: { ...service("db"), volumes: ["data:/data"] },
  };
  return JSON.stringify({ ...(isDocker && { version: "3.8" }), services, volumes: { data: {} } });
}
