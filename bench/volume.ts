import { readFileSync } from "node:fs";
import type { Host } from "../test/e2e/rig/host.ts";
import { installPackages, onPath } from "../test/e2e/rig/prerequisites.ts";
import { run } from "../test/e2e/rig/shell.ts";
import { Cluster } from "../test/e2e/skein/cluster.ts";
import type { Daemon } from "../test/e2e/skein/daemon.ts";
import {
  describeFiles,
  volumeDirectory,
  writeAwkwardFiles,
} from "../test/e2e/skein/volume-files.ts";
import { median } from "./swarm/statistics.ts";

/** As in Postgres: a few large files and many small ones, 2 GB in all. */
const FILL = `head -c 1000M /dev/urandom > large-1; head -c 900M /dev/urandom > large-2
mkdir small; head -c 100M /dev/urandom | split -b 50k -a 3 - small/`;
const LINKS = { "1 Gbit/s": "1gbit", unlimited: undefined };
const TAR = "tar --numeric-owner --xattrs --xattrs-include='*'";
const PORT = 7000;

/**
 * Times `volume move` between two workers with different engines, beside `tar` through a plain TCP
 * connection between the same hosts. Both end when the files are on disk.
 */
export async function benchVolume(rounds: number, print: (text: string) => void): Promise<unknown> {
  if (!(await onPath("socat"))) await installPackages(["socat"]);
  const hosts = [{}, {}, { engine: "newer" }] as const;
  await using cluster = await Cluster.up({ hosts }, { managers: 1, nodes: 3 });
  const [leader, source, target] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
  await source.host.docker("volume", "create", "data");
  await source.host.exec(["sh", "-ec", FILL], { cwd: volumeDirectory(source.host, "data") });
  await writeAwkwardFiles(source.host, "data");
  const files = (await describeFiles(source.host, "data")).join("\n");
  const peakBeforeMib = cluster.daemons.map(peakMib);
  const results: Record<string, unknown> = {};
  for (const [link, rate] of Object.entries(LINKS)) {
    for (const { host } of cluster.daemons) await limitRate(host, rate);
    const [tarMs, moveMs] = [[] as number[], [] as number[]];
    for (let round = 1; round <= rounds; round++) {
      tarMs.push(await timeOf(() => pipeTar(source.host, target.host)));
      await target.host.docker("volume", "rm", "plain");
      moveMs.push(await timeOf(() => leader.must("volume", "move", "data", target.name)));
      if (round === 1 && (await describeFiles(target.host, "data")).join("\n") !== files)
        throw new Error("The moved files differ");
      await leader.must("volume", "choose", "--yes", "data", source.name);
      await leader.must("volume", "rm", "--yes", "--superseded", "data");
      print(`${link}, round ${round}: tar ${tarMs.at(-1)} ms, move ${moveMs.at(-1)} ms`);
    }
    const [tar, move] = [median(tarMs), median(moveMs)];
    results[link] = { tarMs: tar, moveMs: move, speedRatio: Number((tar / move).toFixed(2)) };
  }
  const peakAfterMib = cluster.daemons.map(peakMib);
  return {
    ...results,
    peakBeforeMib,
    peakAfterMib,
    lostSessions: cluster.daemons.map(lostSessions),
  };
}

async function pipeTar(source: Host, target: Host): Promise<void> {
  await target.docker("volume", "create", "plain");
  const receive = `socat -u -b 262144 TCP-LISTEN:${PORT},reuseaddr - | ${TAR} -xp && sync -f .`;
  const send = `${TAR} --sparse -c . | socat -u -b 262144 - TCP:${target.address}:${PORT},retry=100,interval=0.02`;
  await Promise.all([
    target.exec(["sh", "-c", receive], { cwd: volumeDirectory(target, "plain") }),
    source.exec(["sh", "-c", send], { cwd: volumeDirectory(source, "data") }),
  ]);
}

/** The link drops what would wait longer than `queueMs`. */
export async function limitRate(host: Host, rate: string | undefined, queueMs = 20): Promise<void> {
  const queue = rate === undefined ? "pfifo" : `tbf rate ${rate} burst 512k latency ${queueMs}ms`;
  await host.exec(`tc qdisc replace dev eth0 root ${queue}`.split(" "));
}

export async function timeOf(work: () => Promise<unknown>): Promise<number> {
  await run(["sync"]);
  const startMs = performance.now();
  await work();
  return Math.round(performance.now() - startMs);
}

export function peakMib({ pid }: Daemon): number {
  const kibibytes = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return Math.round(Number(kibibytes) / 1024);
}

/** An agent opens a new session after a single heartbeat that is late. */
function lostSessions(daemon: Daemon): number {
  return timesLogged(daemon, "no session");
}

export function timesLogged({ logFile }: Daemon, message: string): number {
  return readFileSync(logFile, "utf8").split(`"msg":"${message}"`).length - 1;
}
