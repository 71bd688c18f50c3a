import { createReadStream, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readBackup } from "../../../src/node/state-backup/read-backup.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import { builtIn, type Daemon, type Installation } from "../skein/daemon.ts";
import { releasedClone } from "./builds.ts";

const rigTest = await rigTests();

const CURRENT = builtIn(".");
const PASSPHRASE = "correct horse battery staple";
const CREATE = ["service", "create", "--detach", "--name", "db", "--stop-signal", "SIGKILL"];
/** As a label, because the released CLI has no flag for it. */
const GATED = [...CREATE, "--publish", "8000:80", "--label", "skein.publish=127.0.0.1", IMAGE];

async function install(daemon: Daemon, installation: Installation): Promise<void> {
  await daemon.kill("SIGTERM");
  daemon.installation = installation;
  await daemon.start();
}

/** Includes the words of both the output and the error. */
async function outputOf(daemon: Daemon, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await daemon.skein(...args);
  return (stdout + stderr).replace(/\s+/g, " ");
}

function untilStateVersion(daemon: Daemon, version: number): Promise<void> {
  return until(`the state file of ${daemon.name} has version ${version}`, () =>
    readFileSync(join(daemon.stateDirectory, "state.json"), "utf8").includes(
      `"version": ${version},`,
    ),
  );
}

async function resourceKindsInBackup(daemon: Daemon): Promise<readonly string[]> {
  const [key, file] = [join(daemon.host.directory, "key"), join(daemon.host.directory, "backup")];
  writeFileSync(key, PASSPHRASE);
  await daemon.must("backup", "--key-file", key, file);
  const { store } = await readBackup(createReadStream(file), Buffer.from(PASSPHRASE));
  const kinds = [
    ...store.extensions.map(({ id }) => id),
    ...store.resources.map(({ kind }) => kind),
  ];
  // A restart of a daemon leaves an incident only if it is slow.
  return kinds.filter((kind) => kind !== "skein.v1.Incident");
}

rigTest(
  "feature gate: a manager of 9667c15 blocks a feature, and cannot return during its use",
  async (t) => {
    const released = builtIn(await releasedClone("9667c15"));
    await using cluster = await Cluster.outside({ hosts: 3 });
    const [first, second, late] = [cluster.daemon(1), cluster.daemon(2), cluster.daemon(3)];
    await Promise.all([install(second, released), install(late, released)]);
    await first.must("init", "--advertise-addr", first.host.address);
    await cluster.join(second, "manager");
    await cluster.untilReady(2);

    for (const daemon of [first, second]) {
      t.regex(await outputOf(daemon, ...GATED), /not supported by manager h2\. Run skeind/);
    }
    await install(second, CURRENT);
    await until("the feature is accepted", async () => (await first.skein(...GATED)).code === 0);
    await cluster.untilRunning(first, "db", 1);

    const joinAs = [
      "join",
      "--advertise-addr",
      late.host.address,
      "--token",
      await cluster.token("manager"),
    ];
    t.regex(
      await outputOf(late, ...joinAs, `${first.host.address}:2377`),
      /h3 cannot become a manager/,
    );
    t.is((await cluster.nodes(first)).filter((node) => node.ManagerStatus).length, 2);

    await untilStateVersion(second, 1.1);
    await install(second, released);
    t.regex(await outputOf(second, "info"), /has version 1\.1, but this skeind supports only/);

    await install(second, CURRENT);
    await until(
      "the service is removed",
      async () => (await first.skein("service", "rm", "db")).code === 0,
    );
    await untilStateVersion(second, 1);
    await install(second, released);
    await until("h2 is a manager again", async () => (await second.skein("node", "ls")).code === 0);
    // Each kind's extension, one record each of the origin and the features, and the inventories of two nodes.
    t.deepEqual((await resourceKindsInBackup(second)).toSorted(), [
      ...Array.from({ length: 2 }, () => "skein.v1.ClusterOrigin"),
      ...Array.from({ length: 2 }, () => "skein.v1.FeaturesInUse"),
      ...Array.from({ length: 3 }, () => "skein.v1.VolumeInventory"),
    ]);
  },
);
