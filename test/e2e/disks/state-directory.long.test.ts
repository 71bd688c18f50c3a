import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

const PATIENT = { withinMs: 90_000 };
const SERVE = "hostname > /tmp/index.html; exec httpd -f -p 80 -h /tmp";
const words = (text: string): readonly string[] => text.split(" ");

/** Fills the disk, and writes until the daemon notices. Small writes may fit into a file's last block. */
async function fill(full: Daemon, manager: Daemon): Promise<void> {
  await full.host.attempt(words(`dd if=/dev/zero of=${full.stateDirectory}/filler bs=1M`));
  await until(
    "the daemon has failed to write",
    async () => {
      const env = `FILLER=${randomBytes(20_000).toString("hex")}`;
      const options = `--detach --restart-condition none --constraint node.hostname==${full.name}`;
      await manager.skein(...words(`service create ${options} --env ${env} ${IMAGE} true`));
      return full.log().includes("disk failure, retrying later");
    },
    PATIENT,
  );
}

for (const [role, managers, number] of [
  ["a worker", 1, 2],
  ["the only manager", 1, 1],
  ["one of three managers", 3, 1],
] as const) {
  rigTest(`full state directory: the containers of ${role} keep their traffic`, async (t) => {
    await using cluster = await Cluster.outside({ hosts: Math.max(2, managers) });
    const [first, full] = [cluster.daemon(1), cluster.daemon(number)];
    const other = cluster.daemon(3 - number);
    await full.kill();
    await full.host.exec(words(`mount -t tmpfs -o size=32m tmpfs ${full.stateDirectory}`));
    await full.start();
    await first.must("init", "--advertise-addr", first.host.address);
    for (const each of cluster.daemons.slice(1))
      await cluster.join(each, managers > 1 ? "manager" : "worker");
    const manager = managers > 1 ? other : first;
    await manager.must(...words("network create --driver overlay back"));
    const options = `--detach --network back -p 8080:80 --constraint node.hostname==${full.name}`;
    await manager.must(...words(`service create --name db ${options} ${IMAGE} sh -c`), SERVE);
    await cluster.untilRunning(manager, "db", 1);
    const [container = ""] = await cluster.containersOn(full, "db");
    const fetchAll = (): Promise<readonly string[]> =>
      Promise.all([
        full.host.docker("exec", container, ...words("timeout 10 wget -qO- db")),
        ...[full, other].map(({ host }) =>
          other.host.exec(words(`curl -fsS -m 10 ${host.address}:8080`)),
        ),
      ]);
    await until(
      "db serves",
      () =>
        fetchAll().then(
          () => true,
          () => false,
        ),
      PATIENT,
    );
    const answers = await fetchAll();

    await fill(full, manager);
    // The fourth retry comes long after a silent node would be down.
    await until(
      "the daemon has retried",
      async () => full.log().split("disk failure, retrying later").length > 5,
      PATIENT,
    );

    t.deepEqual(await fetchAll(), answers);
    t.regex(await full.must("info"), /No space left on device/);
    if (manager !== full) {
      const { stdout: board } = await manager.skein("top", "--no-stream");
      t.log(board);
      t.regex(board, new RegExp(`${full.name} cannot write to its state directory`));
      t.notRegex(board, /restore its network|systemctl restart|start again/);
    }

    await full.kill();
    await full.host.attempt(words(`dd if=/dev/zero of=${full.stateDirectory}/more bs=4k`));
    await full.start();
    // The duration is the subject: a node without an agent would be withdrawn by then.
    await sleep(20_000);
    t.deepEqual(await fetchAll(), answers);
    t.regex(await full.must("info"), /No space left on device/);

    await full.host.exec(["rm", `${full.stateDirectory}/filler`]);
    await until(
      "the node has resumed",
      async () => (await full.must("info")).includes("Swarm: active"),
      PATIENT,
    );
    await cluster.untilReady(cluster.daemons.length, manager);
    t.deepEqual(await cluster.containersOn(full, "db"), [container]);
    t.deepEqual(await fetchAll(), answers);
  });
}
