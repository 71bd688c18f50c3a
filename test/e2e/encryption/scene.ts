import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { VXLAN_IDS_OPTION } from "../../../src/model/overlay-options.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { IMAGE } from "../rig/engine-image.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";

export const NETWORKS = ["ingress", "shop_default"];
const SITE = "shop.example.org";
/** Many full-size packets. */
const SERVER =
  "mkdir -p /www; seq 30000 | sed s/^/readable-/ >/www/index.html; exec httpd -f -h /www";
const LAST_LINE = "readable-30000";
const PATIENCE = { withinMs: 90_000, everyMs: 250 };
const FRAMES = 500;

export const skein = (daemon: Daemon, line: string): Promise<string> =>
  daemon.must(...line.split(" "));

/** Deploys `near` on h1 and `far` on h2, each with a published port, and `db` with a volume. */
export async function up(manager: Daemon): Promise<string> {
  const common = { image: IMAGE, stop_signal: "SIGKILL", restart: "always" };
  const server = (host: string, port: number): object => ({
    ...common,
    command: ["sh", "-c", SERVER],
    ports: [`${port}:80`],
    deploy: { placement: { constraints: [`node.hostname==${host}`] } },
  });
  const services = {
    near: server("h1", 8001),
    far: { ...server("h2", 8002), "x-skein": { route: SITE, route_http: "only" } },
    db: { ...common, command: ["sleep", "9999"], volumes: ["data:/data"] },
  };
  const file = join(manager.host.directory, "compose.yaml");
  await writeFile(file, JSON.stringify({ name: "shop", services, volumes: { data: {} } }));
  return skein(manager, `up --detach --file ${file}`);
}

export async function enableProxy(manager: Daemon): Promise<void> {
  await importCaddy([manager.host], "current");
  const flags = "--acme-directory https://127.0.0.1/unused --constraint node.hostname==h1";
  await skein(manager, `proxy enable --image ${CADDY_IMAGES.current} ${flags}`);
}

export async function containerOf({ host }: Daemon, service: string): Promise<string> {
  const [id = ""] = await host.containerIds({
    label: [`com.docker.swarm.service.name=shop_${service}`],
  });
  return id;
}

export async function getPort({ host }: Daemon, port: number): Promise<string> {
  const curl = ["curl", "-s", "-m", "3", "--noproxy", "*", "-H", `Host: ${SITE}`];
  return (await host.attempt([...curl, `http://127.0.0.1:${port}/`])).stdout;
}

async function getService(daemon: Daemon, from: string, to: string): Promise<string> {
  const script = `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 3 nc ${to} 80`;
  return (
    await daemon.host.attemptDocker("exec", await containerOf(daemon, from), "sh", "-c", script)
  ).stdout;
}

/** Requests that cross between the hosts. Those to h2 come first, because those from it would open its NAT. */
export function paths(h1: Daemon, h2: Daemon): Readonly<Record<string, () => Promise<string>>> {
  return {
    "ingress to h2": () => getPort(h1, 8002),
    "project to h2": () => getService(h1, "near", "far"),
    "proxy to h2": () => getPort(h1, 80),
    "ingress to h1": () => getPort(h2, 8001),
    "project to h1": () => getService(h2, "far", "near"),
  };
}

export const isComplete = (text: string): boolean => text.includes(LAST_LINE);

export async function untilAnswered(requests: ReturnType<typeof paths>): Promise<void> {
  for (const [name, get] of Object.entries(requests))
    await until(`${name} answers`, async () => isComplete(await get()), PATIENCE);
}

/** Returns the names of the paths whose text appears in a capture on h1. */
export async function readablePaths(h1: Daemon, h2: Daemon): Promise<readonly string[]> {
  const file = join(h1.host.directory, "capture.pcap");
  const readable: string[] = [];
  for (const [name, get] of Object.entries(paths(h1, h2))) {
    const capture = await h1.host.spawn(["tcpdump", "-i", "eth0", "-U", "-w", file], {
      stdio: ["ignore", "ignore", "pipe"],
    });
    const ended = once(capture, "exit");
    await once(capture.stderr!, "data");
    await untilAnswered({ [name]: get });
    await until("the answer is captured", async () => (await readFile(file)).length > 300_000);
    capture.kill();
    await ended;
    if ((await readFile(file)).includes("readable-")) readable.push(name);
    await rm(file);
  }
  return readable;
}

const SEND_FRAMES = `const [address, id] = process.argv.slice(1);
const socket = require("node:dgram").createSocket("udp4");
const packet = Buffer.alloc(68);
packet.set([8, 0, 0, 0, 0, id >> 8, id & 255, 0, 2, 0, 0, 0, 0, 1, 2, 0, 0, 0, 0, 2, 0x88, 0xb5]);
(async () => {
  for (let count = 0; count < ${FRAMES}; count++)
    for (const port of [4788, 4789]) await new Promise((sent) => socket.send(packet, port, address, sent));
  socket.close();
})();`;

/** Returns the networks whose tunnel on the manager accepts plain VXLAN packets. */
export async function openNetworks(from: Host, manager: Daemon): Promise<readonly string[]> {
  const open: string[] = [];
  for (const name of NETWORKS) {
    const { Options } = await manager.read<{ Options: Record<string, string> }>(
      `/networks/${name}`,
    );
    const id = Options[VXLAN_IDS_OPTION]!;
    const received = async (): Promise<number> =>
      Number(await manager.host.exec(["cat", `/sys/class/net/skv${id}/statistics/rx_packets`]));
    const before = await received();
    await from.exec([process.execPath, "-e", SEND_FRAMES, manager.host.address, id]);
    if ((await received()) - before > FRAMES / 2) open.push(name);
  }
  return open;
}

export async function untilChecked(manager: Daemon, expected: RegExp): Promise<void> {
  for (const name of NETWORKS) {
    let last = "";
    const passes = async (): Promise<boolean> => {
      const { code, stdout } = await manager.skein("network", "check", name);
      last = stdout;
      return code === 0 && expected.test(stdout);
    };
    await until(`${name} passes its check`, passes, { withinMs: 30_000 }).catch(
      (error: unknown) => {
        throw new Error(`${String(error)}\n${last}`);
      },
    );
  }
}
