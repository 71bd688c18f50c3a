// Only the daemons' clocks are shifted, with libfaketime.

import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rootStartingAt } from "../../support/dated-root.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { shiftClock, withShiftedClock } from "../rig/shifted-clock.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const HOUR_MS = 3_600_000;

async function restart(daemon: Daemon, offset: string): Promise<void> {
  await daemon.kill();
  await shiftClock(daemon.host, offset);
  await daemon.start(await withShiftedClock(daemon.host));
}

/** Creates a cluster 10 hours ahead, with a root like that of an earlier release. h1 to h`managers` are managers. */
async function createAhead(cluster: Cluster, managers: number): Promise<void> {
  await Promise.all(cluster.daemons.map((daemon) => restart(daemon, "+10h")));
  const first = cluster.daemon(1);
  const { certificate, key } = await rootStartingAt(Date.now() + 9 * HOUR_MS);
  const [certificateFile, keyFile] = [
    join(first.host.directory, "ca.pem"),
    join(first.host.directory, "ca.key"),
  ];
  await Promise.all([writeFile(certificateFile, certificate), writeFile(keyFile, key)]);
  await first.must(
    "init",
    "--advertise-addr",
    first.host.address,
    "--ca-cert",
    certificateFile,
    "--ca-key",
    keyFile,
  );
  for (const [index, daemon] of cluster.daemons.entries())
    if (index > 0) await cluster.join(daemon, index < managers ? "manager" : "worker");
  await cluster.untilReady(cluster.daemons.length);
}

function hasValidFiles({ stateDirectory }: Daemon): boolean {
  return ["root.pem", "node.pem"].every((name) => {
    const { validFrom } = new X509Certificate(
      readFileSync(join(stateDirectory, "certificates", name)),
    );
    return Date.parse(validFrom) <= Date.now();
  });
}

async function untilValid(daemons: readonly Daemon[]): Promise<void> {
  await until("all certificates are valid", () => daemons.every(hasValidFiles), {
    everyMs: 250,
  }).catch((error: unknown) => {
    throw new Error(
      [String(error), ...daemons.map((daemon) => `${daemon.name}:\n${daemon.log()}`)].join("\n"),
    );
  });
}

async function untilBoard(manager: Daemon, isExpected: (text: string) => boolean): Promise<string> {
  let text = "";
  const isShown = async (): Promise<boolean> => {
    const { stdout } = await manager.skein("top", "--no-stream");
    return (text = stdout) !== "" && isExpected(text);
  };
  await until("the board shows it", isShown, { everyMs: 500 }).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${text}\n${manager.log()}`);
  });
  return text;
}

/** Proves that every node has a session and follows it. */
async function runEverywhere(cluster: Cluster): Promise<readonly string[]> {
  const manager = cluster.daemon(1);
  await manager.must(
    "service",
    "create",
    "--detach",
    "--name",
    "web",
    "--mode",
    "global",
    IMAGE,
    "sleep",
    "9999",
  );
  await cluster.untilRunning(manager, "web", cluster.daemons.length);
  return Object.keys(await cluster.spread(manager, "web")).sort();
}

rigTest("fast clock: running nodes get valid certificates once the clocks are right", async (t) => {
  await using cluster = await Cluster.outside({ hosts: 4 });
  await createAhead(cluster, 3);

  await Promise.all(cluster.daemons.map(({ host }) => shiftClock(host, "+0")));
  await untilValid(cluster.daemons);
  await untilBoard(cluster.daemon(1), (text) => !text.includes("certificate"));
  await Promise.all(cluster.daemons.map((daemon) => restart(daemon, "+0")));
  await cluster.untilReady(4);

  t.deepEqual(await runEverywhere(cluster), ["h1", "h2", "h3", "h4"]);
});

rigTest(
  "fast clock: after a restart, managers repair themselves, and the board's repair works for a worker",
  async (t) => {
    await using cluster = await Cluster.outside({ hosts: 4 });
    await createAhead(cluster, 3);
    const [manager, worker] = [cluster.daemon(1), cluster.daemon(4)];
    const workerId = (await cluster.nodes(manager)).find(({ Spec }) => Spec.Role === "worker")!.ID;

    await Promise.all(cluster.daemons.map((daemon) => daemon.kill()));
    await Promise.all(cluster.daemons.map((daemon) => restart(daemon, "+0")));
    await untilValid(cluster.daemons.slice(0, 3));
    const board = await untilBoard(
      manager,
      (text) => text.includes("certificate of h4") && !/certificate of h[123]|root cert/.test(text),
    );
    t.regex(board, /skein leave --force/);
    t.regex((await worker.skein("info")).stdout, /valid only from .*skein leave --force/);

    await worker.must("leave", "--force");
    await cluster.join(worker, "worker");
    await manager.must("node", "rm", "--force", workerId);
    t.deepEqual(await runEverywhere(cluster), ["h1", "h2", "h3", "h4"]);
  },
);

rigTest(
  "fast clock: the only manager renews during a short jump of 80 days, and admits a node after it",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 1 });
    const manager = cluster.daemon(1);
    await restart(manager, "+80d");
    await until("the certificate is renewed", () => !hasValidFiles(manager));

    await restart(manager, "+0");
    await untilValid([manager]);
    await cluster.add();

    t.deepEqual(await runEverywhere(cluster), ["h1", "h2"]);
  },
);
