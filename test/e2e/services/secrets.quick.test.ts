import { randomUUID } from "node:crypto";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { attempt, until } from "../rig/shell.ts";
import { Cluster } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";

const rigTest = await rigTests();

// Unique to this run: /dev/shm is shared with the whole machine, and may hold an earlier run's files.
const MARK = `open-sesame-${randomUUID()}`;

/** Lists the files under `paths` that contain MARK. */
async function filesWithMark(...paths: readonly string[]): Promise<string[]> {
  const { code, stdout } = await attempt(["grep", "-rlaF", "-D", "skip", MARK, ...paths]);
  return code === 0 ? stdout.trimEnd().split("\n") : [];
}

function tmpfsOf({ host }: Daemon): string {
  return `/proc/${host.record.anchorPid}/root/run/skein-tasks`;
}

/** Lists the task directories in a daemon's tmpfs. */
async function tmpfsEntries(daemon: Daemon): Promise<readonly string[]> {
  const info = await daemon.read<{ readonly Swarm: { readonly NodeID: string } }>("/info");
  return readdir(join(tmpfsOf(daemon), info.Swarm.NodeID)).catch(() => []);
}

async function readInContainer(daemon: Daemon, container: string): Promise<string> {
  return daemon.host.docker("exec", container, "sh", "-c", "cat /run/secrets/pass; cat /conf");
}

/** A script's daily commands. Each container prints its version, and takes 2 s to stop. */
async function rotateAndStop(t: ExecutionContext, cluster: Cluster): Promise<void> {
  const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
  await manager.must(
    ...["service", "create", "--name", "db", "--secret", "pass", "--env", "V=1"],
    ...["--stop-grace-period", "2s", "--update-monitor", "100ms"],
    ...[IMAGE, "sh", "-c", "echo version$V; exec sleep 100000"],
  );
  const update = ["service", "update", "--env-add", "V=2", "--update-monitor"];
  await manager.must(...update, "1h", "--detach", "--secret-rm", "pass", "db");
  t.regex((await manager.skein("secret", "rm", "pass")).stderr, /unfinished update of db/);
  await manager.must(...update, "100ms", "db");
  await manager.must("secret", "rm", "pass");

  await until("the second version has printed its line", async () =>
    (await manager.must("service", "logs", "db")).includes("version2"),
  );
  t.regex(await manager.must("service", "logs", "--raw", "db"), /^version1(\nversion2)+$/);

  await manager.must("service", "scale", "db=0");
  t.deepEqual(await cluster.containersOn(worker, "db"), []);
}

rigTest(
  "secrets: a secret is visible only inside the container and is removed when the task ends",
  async (t) => {
    await using cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
    const [manager, worker] = [cluster.daemon(1), cluster.daemon(2)];
    const source = join("/dev/shm", `skein-e2e-${process.pid}-secret`);
    await writeFile(source, MARK);
    await manager.must("secret", "create", "pass", source);
    await writeFile(source, "task {{.Task.Slot}} of {{.Service.Name}}");
    await manager.must("config", "create", "--template-driver", "golang", "conf", source);
    await attempt(["rm", source]);
    await manager.must("node", "update", "--availability", "drain", manager.name);
    await manager.must(
      ...["service", "create", "--detach", "--name", "web", "--stop-grace-period", "1s"],
      ...["--secret", "source=pass,target=pass,uid=7,gid=8,mode=0440", "--config", "conf"],
      ...[IMAGE, "sleep", "100000"],
    );
    await cluster.untilRunning(manager, "web", 1);
    const [container = ""] = await cluster.containersOn(worker, "web");

    t.is(await readInContainer(worker, container), `${MARK}task 1 of web`);
    const statCommand = ["stat", "-c", "%u:%g %a", "/run/secrets/pass"];
    t.is(await worker.host.docker("exec", container, ...statCommand), "7:8 440");
    t.not(
      (await worker.host.attemptDocker("exec", container, "touch", "/run/secrets/pass")).code,
      0,
    );

    // The secret is in no state directory, log, engine file or inspect output.
    const entries = await tmpfsEntries(worker);
    t.is(entries.length, 1);
    t.deepEqual(await tmpfsEntries(manager), []);
    for (const { host, stateDirectory, logFile } of cluster.daemons) {
      t.deepEqual(await filesWithMark(stateDirectory, logFile, host.directory), []);
    }
    t.deepEqual(await filesWithMark("/dev/shm/skein"), []); // logind's RemoveIPC cleans /dev/shm.
    t.false((await worker.host.docker("inspect", container)).includes(MARK));
    t.false((await manager.must("secret", "inspect", "pass")).includes(MARK));

    // The task ends while its daemon is dead; the next daemon cleans up.
    await worker.kill();
    await worker.host.docker("kill", container);
    await worker.start();
    await cluster.untilReady(2);
    await until("its successor runs", async () => {
      const running = await cluster.containersOn(worker, "web");
      return running.length === 1 && running[0] !== container;
    });
    const next = await tmpfsEntries(worker);
    t.is(next.length, 1);
    t.notDeepEqual(next, entries);

    await manager.must("service", "rm", "web");
    await until("the secret files are removed", async () => {
      return (await tmpfsEntries(worker)).length === 0;
    });
    t.deepEqual(await filesWithMark(tmpfsOf(worker), "/dev/shm/skein"), []);
    await rotateAndStop(t, cluster);
  },
);
