import { mkdir, symlink } from "node:fs/promises";
import { join } from "node:path";
import { send } from "../proxy/client.ts";
import { dockerPlugin } from "../rig/conda.ts";
import type { Host } from "../rig/host.ts";
import { until } from "../rig/shell.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE } from "../standby/scene.ts";
import { MANAGER_ADDRESS, nodeOptionsAt } from "./fixture-host.ts";
import type { HistoryFacts } from "./history-fixture.ts";

export const CUTOVER_FIXTURE = "test/fixtures/state/seventh-release.tar.gz";
/** The project that was adopted from Compose. */
export const BLOG = "/srv/blog";
/** The project whose cutover was interrupted. */
export const WIKI = "/srv/wiki";
export const PREVIEW = "/srv/preview";
/** Archive of the services' image, which has no program. */
export const IMAGE_ARCHIVE = "/srv/image.tar";
/** Below a host's directory. A preview cannot mount the host's files, so a volume has its program. */
export const PREVIEW_PROGRAM = "data/volumes/shop-pr-7_bin/_data/busybox";
export const SHOP_SITE = "shop.internal";
export const PREVIEW_DOMAIN = "pr.internal";
export const TOKEN_PORT = 2376;
export const SHOP_DATA = "/skein/volumes/shop_data";

/** The contents of `h1/facts.json` in the fixture. The answers are from before `wiki` and the faults. */
export interface CutoverFacts extends Pick<HistoryFacts, "answers" | "stoppedMs"> {
  /** Output of `LIST_FILES` on the home, at the end. */
  readonly files: string;
  /** For the pattern `shop-pr-*`. */
  readonly token: string;
  /** The last answer at `SHOP_DATA`. */
  readonly volume: VolumeJson;
  /** The last answer about the cutover of `wiki`. */
  readonly cutover: CutoverJson;
}

export interface VolumeJson {
  readonly Failover?: { readonly KeepsConfirmed?: boolean };
  readonly Standby: {
    readonly ComparedAt?: string;
    readonly Difference?: string;
    readonly UnprotectedSince?: string;
    readonly Progress?: { readonly Step: string };
  };
}

export interface CutoverJson {
  readonly ID: string;
  readonly Phase: string;
  readonly Error?: string;
}

/** Returns the environment of a pipeline. Its clock must show `wallMs`, for the listener's certificate. */
export function pipelineWith(token: string, wallMs: number): Readonly<Record<string, string>> {
  return {
    SKEIN_HOST: `tcp://${MANAGER_ADDRESS}:${TOKEN_PORT}`,
    SKEIN_TOKEN: token,
    NODE_OPTIONS: nodeOptionsAt(wallMs),
  };
}

export async function supplyPreviewProgram(host: Host): Promise<void> {
  await host.exec(["install", "-D", "/run/busybox", join(host.directory, PREVIEW_PROGRAM)]);
}

/** Starts `blog` with Docker Compose. */
export async function composeUp(host: Host): Promise<void> {
  const config = join(host.directory, "compose-config");
  await mkdir(join(config, "cli-plugins"), { recursive: true });
  await symlink(await dockerPlugin("docker-compose"), join(config, "cli-plugins/docker-compose"));
  const env = { DOCKER_CONFIG: config, DOCKER_HOST: `unix://${host.socketPath}` };
  await host.exec(["docker", "compose", "--file", `${BLOG}/compose.yaml`, "up", "--detach"], {
    env,
  });
}

export function untilPage({ host }: Daemon, site: string, text: string): Promise<void> {
  const read = (): Promise<string> =>
    send({ address: host.address, host: site, timeoutMs: 5000 }).then((page) => page.text, String);
  return until(`${site} says ${text}`, async () => (await read()) === `${text}\n`, PATIENCE);
}

/** Sends the shop a form that appends a row, and returns the status of the reply. */
export async function order({ host }: Daemon, row: string): Promise<number> {
  const form = { path: "/cgi-bin/order", body: `${row}\n`, timeoutMs: 120_000 };
  return (await send({ address: host.address, host: SHOP_SITE, ...form })).status;
}
