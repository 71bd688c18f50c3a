import { Agent } from "node:https";
import { skeinIn } from "../images/support.ts";
import { send } from "../proxy/client.ts";
import type { Host } from "../rig/host.ts";
import { staticBusybox } from "../rig/prerequisites.ts";
import type { Daemon } from "../skein/daemon.ts";

export const FIXTURE = "test/fixtures/state/third-release.tar.gz";
export const PROJECT = "/srv/shop";
export const MANAGER_ADDRESS = "192.0.2.1";

export const PAST_MS = Date.parse("2025-01-01T12:00Z");
/** Sets the daemon's clock back, so that everything with a normal lifetime has already expired. */
export const IN_THE_PAST = clockAt(PAST_MS);

/** Returns a wrapper for daemons whose shared clock shows `wallMs` now, and runs on from there. */
export function clockAt(wallMs: number): readonly string[] {
  return ["env", `NODE_OPTIONS=${nodeOptionsAt(wallMs)}`];
}

/** Like `clockAt`, as the value of `NODE_OPTIONS`. */
export function nodeOptionsAt(wallMs: number): string {
  const script = `const now = Date.now; Date.now = () => now() - ${Date.now() - wallMs}`;
  return `--import=data:text/javascript,${encodeURIComponent(script)}`;
}

/** The contents of `facts.json` in the fixture. */
export interface Facts {
  readonly tokens: Readonly<Record<"deployer" | "expired", string>>;
  readonly clusterRoot: string;
  /** Of the served certificates, by host name. */
  readonly serials: Readonly<Record<string, string | undefined>>;
  /** The arguments of `docker run` for each container of the service with the canary. */
  readonly containers: readonly (readonly string[])[];
}

/** Gives a host the same address and paths in every rig. The stored images mount their program. */
export async function prepareHost(host: Host, address = MANAGER_ADDRESS): Promise<void> {
  const script = `ip address add ${address}/24 dev eth0
    mkdir -p "$1/srv/shop"; cp "$2" "$1/srv/busybox"; mount --bind "$1/srv" /srv`;
  await host.exec(["sh", "-ec", script, "sh", host.directory, (await staticBusybox())!]);
}

/**
 * Gives Docker Hub's host names an address without a route, so the engine needs no lookup. Call it
 * before the engine starts, which caches /etc/hosts.
 */
export async function blockDockerHub(host: Host): Promise<void> {
  const script = `ip route add unreachable 198.51.100.1
    { cat /etc/hosts; echo 198.51.100.1 docker.io registry-1.docker.io; } > "$1/hosts"
    mount --bind "$1/hosts" /etc/hosts`;
  await host.exec(["sh", "-ec", script, "sh", host.directory]);
}

/** Gives images the names under which the fixture has them, `skein/NAME`. These belong to Docker Hub. */
export async function useStoredNames(host: Host, images: readonly string[]): Promise<void> {
  for (const image of images) await host.docker("tag", image, image.replace(/^[^/]+/, "skein"));
}

/** Runs a command line in the project's folder, and throws if it fails. */
export async function skeinOn(
  daemon: Daemon,
  line: string,
  env = {},
  folder = PROJECT,
): Promise<string> {
  const { code, stdout, stderr } = await skeinIn(daemon, folder, line.split(" "), env);
  if (code !== 0) throw new Error(`skein ${line}: exit ${code}: ${stdout}${stderr}`);
  return stdout.trimEnd();
}

/** Accepts an expired certificate. Returns undefined unless the project answers. */
export async function servedSerial({ address }: Host, host: string): Promise<string | undefined> {
  const agent = new Agent({ rejectUnauthorized: false });
  const answer = await send({ address, host, agent, ca: "", path: "/page", timeoutMs: 5000 }).catch(
    () => undefined,
  );
  return answer?.text === "page" ? answer.serial : undefined;
}
