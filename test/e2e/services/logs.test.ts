// Load: busy
import { closeSync, openSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { reachFromAfar } from "../skein/from-afar.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();
const SKEIN = resolve("build/bin/skein.js");

/** Prints the container's host name and an increasing counter in an endless loop. */
const COUNTER_SCRIPT = 'i=0; while :; do i=$((i+1)); echo "$(hostname) $i"; sleep 0.1; done';

interface Reader {
  /** Counter values per container, in the order received. */
  readonly counters: () => ReadonlyMap<string, readonly number[]>;
  readonly text: () => string;
  readonly stop: () => void;
}

/** Runs `skein service logs --follow` on the daemon's host. */
async function follow(daemon: Daemon, service: string): Promise<Reader> {
  const path = join(daemon.host.directory, "followed.log");
  const file = openSync(path, "w");
  const child = await daemon.host.spawn(
    [process.execPath, SKEIN, "service", "logs", "--follow", "--raw", service],
    { stdio: ["ignore", file, file], env: { SKEIN_HOST: `unix://${daemon.socket}` } },
  );
  closeSync(file);
  const text = (): string => readFileSync(path, "utf8");
  return {
    text,
    stop: () => void child.kill(),
    counters: () => {
      const counters = new Map<string, number[]>();
      for (const [, name = "", number = ""] of text().matchAll(/^([0-9a-f]{12}) (\d+)$/gm)) {
        counters.set(name, [...(counters.get(name) ?? []), Number(number)]);
      }
      return counters;
    },
  };
}

/** Reports each container with a missing, duplicated or reordered line. */
function gaps(counters: ReadonlyMap<string, readonly number[]>): string[] {
  return [...counters].flatMap(([name, numbers]) => {
    const wrong = numbers.findIndex((number, index) => number !== index + 1);
    return wrong < 0 ? [] : [`${name}: ${numbers[wrong] ?? "?"} instead of ${wrong + 1}`];
  });
}

rigTest("logs: following survives a leader change and a task replacement", async (t) => {
  await using cluster = await Cluster.up({ hosts: 4 }, { managers: 3, nodes: 4 });
  const leader = await cluster.leader();
  const reader = cluster.daemons.slice(0, 3).find((daemon) => daemon !== leader)!;
  const worker = cluster.daemon(4);
  await reader.must(
    ...["service", "create", "--detach", "--name", "chat", "--replicas", "4"],
    ...["--stop-grace-period", "0s", IMAGE, "sh", "-c", COUNTER_SCRIPT],
  );
  await cluster.untilRunning(reader, "chat", 4);
  const logs = await follow(reader, "chat");
  const hasLines = (count: number, minLines: number) => () => {
    const numbers = [...logs.counters().values()];
    return numbers.filter((each) => each.length >= minLines).length >= count;
  };
  await until("output from four containers arrives", hasLines(4, 5));

  // The leader restarts. Its containers keep running, and none of their lines may be lost.
  await leader.kill();
  await until("a new leader is elected", async () => {
    const others = cluster.daemons.filter((daemon) => daemon !== leader);
    return (await cluster.leader(others).catch(() => leader)) !== leader;
  });
  await leader.start();
  await cluster.untilReady(4, reader);
  const before = Math.max(...[...logs.counters().values()].map(({ length }) => length));
  await until("output from four containers arrives again", hasLines(4, before + 20));
  t.deepEqual(gaps(logs.counters()), []);

  // A replacement task is followed from its first line.
  await reader.must("node", "update", "--availability", "drain", worker.name);
  await until("output from a fifth container arrives", () => logs.counters().size >= 5);
  await until("the fifth container keeps printing", hasLines(5, 5));
  t.deepEqual(gaps(logs.counters()), []);
  logs.stop();

  // Without --follow, the command prints the existing lines and exits, on any manager.
  const all = await leader.must("service", "logs", "--raw", "--tail", "3", "chat");
  t.true(all.split("\n").length >= 12, all);

  // A worker's container is reachable through both the leader and a follower.
  await reader.must("node", "update", "--availability", "active", worker.name);
  await reader.must("service", "scale", "--detach", "chat=6");
  await cluster.untilRunning(reader, "chat", 6);
  const through = [leader, await cluster.leader()];
  await reachFromAfar(t, cluster, "chat", { through, worker });
});
