// Shared by the programs of both boots, which run in the guest.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import type { Host } from "../rig/host.ts";
import { takePublicLookups } from "../rig/lookups.ts";
import { run, until } from "../rig/shell.ts";
import type { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { volumeDirectory } from "../skein/volume-files.ts";

/** Each has a service of its name, and starts on h1. */
export const VOLUMES = ["moved", "restored"] as const;
/** Name and contents of the files that show that the power cut loses the page cache. */
export const UNSYNCED = "never-synced";
export const PATIENCE = { withinMs: 120_000, everyMs: 500 };

export type Step = (cluster: Cluster) => Promise<void>;

/** Runs the steps in order. A failure prints the daemons' logs, which end with the guest. */
export async function runSteps(
  cluster: Cluster,
  steps: Readonly<Record<string, Step>>,
): Promise<void> {
  for (const [title, step] of Object.entries(steps)) {
    console.log(`${process.uptime().toFixed(0)} s: ${title}`);
    try {
      await step(cluster);
    } catch (error) {
      for (const daemon of cluster.daemons) console.log(`${daemon.name}:\n${daemon.log()}`);
      throw error;
    }
    assert.deepEqual(takePublicLookups(), []);
  }
}

export function skein({ daemons: [manager] }: Cluster, line: string): Promise<string> {
  return manager!.must(...line.split(" "));
}

export async function containerOf(
  cluster: Cluster,
  daemon: Daemon,
  service: string,
): Promise<string> {
  let id: string | undefined;
  const runs = async (): Promise<boolean> =>
    ([id] = await cluster.containersOn(daemon, service)).length > 0;
  await until(`${service} runs on ${daemon.name}`, runs, PATIENCE);
  return id!;
}

export async function checksumsOf(host: Host, volume: string): Promise<string> {
  const cwd = volumeDirectory(host, volume);
  if (!existsSync(cwd)) return `${host.name} has no such volume`;
  return run(["sh", "-c", "find . -type f -exec sha256sum {} + | sort -k 2"], { cwd });
}

/** Downloads a page of `restored` on h1 from the container of `service` on h2, through the overlay. */
export async function fetchAcrossHosts(cluster: Cluster, service: string): Promise<void> {
  const h2 = cluster.daemon(2);
  const id = await containerOf(cluster, h2, service);
  const request = "printf 'GET /page HTTP/1.0\\r\\n\\r\\n' | timeout 10 nc restored 80";
  const isAnswered = async (): Promise<boolean> =>
    (await h2.host.attemptDocker("exec", id, "sh", "-c", request)).stdout.includes(PAGE);
  await until(`restored answers ${service}`, isAnswered, PATIENCE);
}

/** Longer than all handshakes and keepalives of a run. */
export const PAGE = "readable\n".repeat(10_000);
