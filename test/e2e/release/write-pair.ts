// The steps that the writers of fixtures with two hosts share.

import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { installBuildx, writeFolder } from "../images/support.ts";
import type { Host } from "../rig/host.ts";
import { staticBusybox } from "../rig/prerequisites.ts";
import type { Rig } from "../rig/rig.ts";
import { run, until } from "../rig/shell.ts";
import { builtIn } from "../skein/daemon.ts";
import { releasedClone, type Release } from "./builds.ts";
import { IN_THE_PAST, MANAGER_ADDRESS, skeinOn } from "./fixture-host.ts";
import { longLivedRootFlags } from "./long-lived-root.ts";
import {
  WORKER_ADDRESS,
  inDatabase,
  preparePair,
  untilCopied,
  type Pair,
} from "./standby-fixture.ts";

export const FIRST_FILES = `cd /data; echo first >rows; head -c 5000 /dev/urandom >random; ln random linked
  ln -s rows link; mkdir -m 700 /more/private; echo text >/more/private/file; chown -R 999:998 /more`;

export async function startReleasedPair(rig: Rig, release: Release): Promise<Pair> {
  const { manager, worker } = await preparePair(rig);
  const skein = (line: string): Promise<string> => skeinOn(manager, line, { USER: "anna" });
  await installBuildx(manager.host);
  manager.installation = worker.installation = builtIn(await releasedClone(release));
  await Promise.all([manager.start(IN_THE_PAST), worker.start(IN_THE_PAST)]);
  await skein(
    `init --advertise-addr ${MANAGER_ADDRESS} --snapshot-interval 50 ${await longLivedRootFlags(manager.host)}`,
  );
  const token = await skein("join-token -q worker");
  await skeinOn(
    worker,
    `join --advertise-addr ${WORKER_ADDRESS} --token ${token} ${MANAGER_ADDRESS}:2377`,
  );
  await until("h2 is ready", async () => /h2 +Ready/.test(await skein("node ls")));
  return { manager, worker };
}

/** Crashes the worker, which runs `db`. It returns with a superseded copy, and becomes the standby. */
export async function failOver({ manager, worker }: Pair): Promise<void> {
  await untilCopied(manager, "h1");

  await worker.kill();
  await inDatabase(worker, "echo lost >>/data/rows; sync /data/rows");
  await worker.host.crash();
  await inDatabase(manager, "echo second >>/data/rows");
  await worker.host.exec(["cp", (await staticBusybox())!, "/run/busybox"]);
  await worker.host.startEngine();
  await worker.start(IN_THE_PAST);
  await untilCopied(manager, "h2");
}

/**
 * Runs `script` before each later call of `program` on this host. `$REAL` is the program, and `$HERE`
 * is the returned folder, for the files with which the script and the caller signal each other.
 */
export async function intercept(host: Host, program: string, script: string): Promise<string> {
  const folder = join(host.directory, "breakpoint");
  await writeFolder(host, "breakpoint", {
    [`${program}.sh`]: `#!/bin/sh\nHERE=${folder} REAL=${folder}/${program}\n${script}\nexec "$REAL" "$@"\n`,
  });
  const mount = 'path=$(command -v $1); cp "$path" .; chmod +x $1.sh; mount --bind $1.sh "$path"';
  await host.exec(["sh", "-ec", mount, "sh", program], { cwd: folder });
  return folder;
}

/** The daemons must have stopped. */
export async function packPair(rig: Rig, fixture: string, facts: object): Promise<void> {
  const { directory } = rig.host(1);
  await writeFile(join(directory, "facts.json"), JSON.stringify(facts, undefined, 2));
  for (const host of rig.hosts) {
    await host.stopEngine();
    await host.exec(["sh", "-ec", "sync -f /run/skein-pools/*; umount -R /run/skein-pools/*"]);
    // tar looks for holes only in a file that has some.
    const sparsen =
      'for pool in data/volumes/*.img; do cp --sparse=always "$pool" copy; mv copy "$pool"; done';
    await run(["sh", "-ec", sparsen], { cwd: host.directory, timeoutMs: 600_000 });
  }
  await run(
    [
      ...[
        "tar",
        "-czf",
        fixture,
        "--sparse",
        "--exclude=reserve",
        "--numeric-owner",
        "--exclude=backingFsBlockDev",
      ],
      ...["-C", dirname(directory), "h1/facts.json", "h1/srv"],
      ...rig.hosts.flatMap(({ name }) => [`${name}/skein`, `${name}/data/volumes`]),
    ],
    { timeoutMs: 600_000 },
  );
}
