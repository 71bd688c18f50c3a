import { setTimeout as sleep } from "node:timers/promises";
import { send } from "../proxy/client.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import { PATIENCE } from "../standby/scene.ts";

export const PROJECTS = ["shop", "blog"] as const;
export type ProjectName = (typeof PROJECTS)[number];

export interface Release {
  readonly version: number;
  /** With `both`, the route is ready for the proxy that replaces Traefik. */
  readonly entrance: "traefik" | "both" | "route";
}

const BASE = { image: IMAGE, pull_policy: "never", restart: "always", init: true };
const BRIDGE = { proxy: { external: true } };
const ORDER_GAP_MS = 200;

const BOOT_UNIT = `[Unit]
After=docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/srv/%i
ExecStart=/usr/bin/docker compose up -d
[Install]
WantedBy=multi-user.target
`;

/** The script that cron would run at night. */
export const DUMP = "/usr/local/bin/dump";

function dumpScript(project: ProjectName): string {
  return `#!/bin/sh -e\ncd /srv/${project}\ndocker compose exec -T db cat /www/data/orders\n`;
}

/** A web server with one CGI script, which answers with the output of `line` if that succeeds. */
function serverOf(line: string): object {
  const script = `#!/bin/sh -e\nanswer=$$(${line})\nprintf 'Content-Type: text/plain\\r\\n\\r\\n%s' "$$answer"`;
  const start = `mkdir -p /www/cgi-bin; echo up >/www/index.html; printf %s "$$0" >/www/cgi-bin/orders
chmod +x /www/cgi-bin/orders; exec httpd -f -h /www`;
  return { ...BASE, command: ["sh", "-ec", start, script], expose: [80] };
}

/** Both projects have the same names for their services. A request without a query lists the orders. */
function fileOf(project: ProjectName, { version, entrance }: Release): object {
  const db = serverOf(
    'if [ -n "$$QUERY_STRING" ]; then echo "$$QUERY_STRING" >>/www/data/orders; else cat /www/data/orders; fi',
  );
  const web = serverOf(
    `timeout 5 wget -Y off -qO- "http://db/cgi-bin/orders?$$QUERY_STRING" && echo v${version}`,
  );
  const labels = {
    [`traefik.http.routers.${project}.rule`]: `Host(\`${project}.internal\`)`,
    [`traefik.http.services.${project}.loadbalancer.server.port`]: "80",
    "traefik.enable": "true",
  };
  const route = { route: `${project}.internal:80`, route_http: "only" };
  return {
    services: {
      web: {
        ...web,
        depends_on: ["db"],
        ...(entrance !== "route" && { labels, networks: ["default", "proxy"] }),
        ...(entrance !== "traefik" && { "x-skein": route }),
      },
      db: { ...db, volumes: ["data:/www/data"] },
    },
    volumes: { data: {} },
    ...(entrance === "route"
      ? { "x-skein": { standby: "auto", confirm: true } }
      : { networks: BRIDGE }),
  };
}

export function checkOut(system: SystemdHost, name: ProjectName, release: Release): Promise<void> {
  return system.write(`/srv/${name}/compose.yaml`, JSON.stringify(fileOf(name, release)));
}

/** Runs Traefik and both projects under Compose, each from a boot unit. The paths are those of the programs. */
export async function setUpServer(
  system: SystemdHost,
  programs: Readonly<Record<"traefik" | "compose", string>>,
): Promise<void> {
  const traefik = {
    ...BASE,
    command: [
      ...["/traefik", "--entrypoints.web.address=:80", "--providers.docker.network=proxy"],
      ...["--providers.docker.exposedByDefault=false", "--global.checkNewVersion=false"],
      "--global.sendAnonymousUsage=false",
    ],
    ports: ["80:80"],
    networks: ["proxy"],
    volumes: [
      `${programs.traefik}:/traefik:ro`,
      ...["/lib", "/lib64", "/var/run/docker.sock"].map((path) => `${path}:${path}:ro`),
    ],
  };
  const file = { services: { traefik }, networks: BRIDGE };
  await system.write("/srv/traefik/compose.yaml", JSON.stringify(file));
  await system.write("/etc/systemd/system/compose@.service", BOOT_UNIT);
  for (const name of PROJECTS) {
    await checkOut(system, name, { version: 1, entrance: "traefik" });
    await system.write(`${DUMP}-${name}`, dumpScript(name), 0o755);
  }
  await system.sh(`mkdir -p /usr/local/lib/docker/cli-plugins
    ln -sf ${programs.compose} /usr/local/lib/docker/cli-plugins/docker-compose
    docker network create proxy
    systemctl --quiet enable --now compose@traefik compose@shop compose@blog || { journalctl -n 30 >&2; exit 1; }`);
}

export interface Order {
  readonly id: number;
  readonly project: ProjectName;
  readonly startMs: number;
  readonly endMs: number;
  /** The release's version, such as "v1", or else the error. */
  readonly answer: string;
}

export function isConfirmed({ answer }: Order): boolean {
  return /^v\d+$/.test(answer);
}

/** Sends one order after another to each project, over plain HTTP, and never repeats one. */
export class Customers {
  /** The host that gets the requests. */
  address: string;
  readonly orders: Order[] = [];
  #lastId = 0;
  #isOver = false;

  constructor(address: string) {
    this.address = address;
    for (const project of PROJECTS) void this.#order(project);
  }

  /** Waits for an order that begins after this call, and that the release confirms. */
  untilServed(project: ProjectName, version: number): Promise<void> {
    const startMs = Date.now();
    const isServed = (order: Order): boolean =>
      order.project === project && order.startMs >= startMs && order.answer === `v${version}`;
    return until(`${project} serves v${version}`, () => this.orders.some(isServed), PATIENCE).catch(
      (error: unknown) => {
        const last = this.orders.findLast((order) => order.project === project);
        throw new Error(`${String(error)}\nThe last answer: ${last?.answer}`);
      },
    );
  }

  /** Returns the project's orders that were confirmed by `endMs`, and that `ledger` does not have exactly once. */
  lostIn(ledger: string, project: ProjectName, endMs: number): readonly Order[] {
    const stored = ledger.split("\n").map((line) => Number.parseInt(line, 10));
    return this.orders
      .filter((order) => order.project === project && isConfirmed(order) && order.endMs < endMs)
      .filter(({ id }) => stored.filter((each) => each === id).length !== 1);
  }

  async readLedger(project: ProjectName): Promise<string> {
    const target = { address: this.address, host: `${project}.internal`, path: "/cgi-bin/orders" };
    return (await send(target)).text;
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
  }

  async #order(project: ProjectName): Promise<void> {
    while (!this.#isOver) {
      const [id, startMs] = [++this.#lastId, Date.now()];
      const request = { host: `${project}.internal`, path: `/cgi-bin/orders?${id}`, body: "" };
      const answer = await send({ address: this.address, ...request }).then(
        ({ status, text }) => (status === 200 ? text : `${status} ${text.slice(0, 100)}`),
        String,
      );
      this.orders.push({ id, project, startMs, endMs: Date.now(), answer });
      await sleep(ORDER_GAP_MS);
    }
  }
}
