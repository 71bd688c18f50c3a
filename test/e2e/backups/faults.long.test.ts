import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { S3_CREDENTIALS, serveS3 } from "../rig/backup-programs.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import type { Breakpoint } from "./breakpoints.ts";
import { FaultScene, type Victim } from "./fault-scene.ts";

const rigTest = await rigTests();
const scene = new FaultScene();
let started: Promise<void> | undefined;
test.after.always(() => scene.stop());

/** The tests share one cluster. Each begins with the rows that all backups have. */
function faultTest(title: string, body: (t: ExecutionContext) => Promise<void>): void {
  rigTest(title, async (t) => {
    await (started ??= scene.start());
    await scene.write("saved");
    await body(t);
  });
}

const BACKUP = "backups run shop_data";
const RESTORE = "volume restore --yes shop_data shop_wal";
const MOVE = "volume move --replace shop_data h3";

const RUNS = "grep -q restic /proc/$$/maps";
const LOCKS = "ls $RESTIC_REPOSITORY/locks | grep -qx '[0-9a-f]*'";
const WRITES = `test -e $(echo "$*" | sed 's/.*--target=//; s/,.*//')/_data`;
const UPLOAD = { pattern: "h2,restic,*,backup,*" };
const DOWNLOAD = { pattern: "h2,restic,*,restore,*" };
const FIRST_PASS = { pattern: "h2,tar,*,--create,*" };
const SECOND_PASS = { pattern: "h2,tar,*,--create,*/shop_data/_data,--no-recursion,*" };

interface BackupStep extends Breakpoint {
  readonly line?: string;
  readonly keep?: string;
}

const BACKUP_STEPS: Readonly<Record<string, BackupStep>> = {
  "the check of the store": { pattern: "h1,restic,*,snapshots,*/cluster", when: RUNS },
  "a repository's creation": {
    pattern: "h1,restic,*,init,*",
    when: RUNS,
    line: "backups run shop_new",
  },
  "the addition of a key": {
    pattern: "h1,restic,*,key,*",
    when: LOCKS,
    line: "backups run shop_new",
  },
  "the first pass": FIRST_PASS,
  "the pause": SECOND_PASS,
  "the merge of both passes": { pattern: "h2,tar,*,--create,*incoming*" },
  "the upload": { ...UPLOAD, when: LOCKS },
  "the upload of the state": { pattern: "h1,restic,*,backup,*", when: LOCKS },
  // Pruning takes the lock only if a backup has expired.
  pruning: { pattern: "h1,restic,*,forget,*/shop_wal", when: LOCKS, keep: "last=1" },
  "a verification": {
    pattern: "h1,restic,*,check,*",
    when: RUNS,
    line: "backups verify shop_data",
  },
};

const RESTORE_STEPS: Readonly<Record<string, Breakpoint>> = {
  "the download": { ...DOWNLOAD, when: WRITES },
  "the sync of the download": { pattern: "h2,sync,*-1/_data,*" },
};

const MESSAGES: Readonly<Record<Victim, RegExp>> = {
  program: /(restic|tar|sync) was killed/,
  home: /h2 lost its connection/,
  target: /h3 lost its connection/,
  leader: /daemon/,
};

function victimsAt({ pattern }: Breakpoint): readonly Victim[] {
  // A first pass that fails is repeated.
  if (pattern === FIRST_PASS.pattern) return ["home", "leader"];
  return pattern.startsWith("h1") ? ["program", "leader"] : ["program", "home", "leader"];
}

for (const [name, step] of Object.entries(BACKUP_STEPS))
  for (const victim of victimsAt(step))
    faultTest(`backup: a kill of the ${victim} during ${name} harms nothing`, async (t) => {
      const containers = await scene.containers();
      if (step.keep !== undefined) {
        await scene.must(`backups enable --keep ${step.keep}`);
        t.teardown(async () => {
          await scene.must("backups enable --keep last=99");
        });
      }
      t.regex(await scene.interrupt(t, step.line ?? BACKUP, step, victim), MESSAGES[victim]);
      await scene.check(t, "saved");
      t.deepEqual(await scene.containers(), containers);
    });

for (const [name, step] of Object.entries(RESTORE_STEPS))
  for (const victim of victimsAt(step))
    faultTest(`restore: a kill of the ${victim} during ${name} changes nothing`, async (t) => {
      const containers = await scene.containers();
      await scene.write("later");
      t.regex(await scene.interrupt(t, RESTORE, step, victim), MESSAGES[victim]);
      await scene.check(t, "later");
      t.deepEqual(await scene.containers(), containers);
    });

for (const victim of ["program", "home", "leader"] as const)
  faultTest(
    `restore: can be repeated after a kill of the ${victim} between two volumes`,
    async (t) => {
      await scene.write(victim);
      const step = { pattern: "h2,sync,*/shop_data/_data,*" };
      t.regex(await scene.interrupt(t, RESTORE, step, victim), MESSAGES[victim]);
      await scene.untilClean();
      await scene.must(RESTORE);
      await scene.check(t, "saved");
      t.is(await scene.onHome(`grep -l ${victim} *.replaced-*/_data/rows | wc -l`), "2");
    },
  );

for (const victim of ["program", "home", "target", "leader"] as const)
  faultTest(
    `move: after a kill of the ${victim} in the second pass, db runs at home`,
    async (t) => {
      await scene.write("later");
      t.regex(await scene.interrupt(t, MOVE, SECOND_PASS, victim), MESSAGES[victim]);
      await scene.check(t, "later");
    },
  );

faultTest("backup: a full store fails it", async (t) => {
  await scene.onHome("head -c 4M /dev/urandom > shop_data/_data/index");
  const fill = "fallocate -l $(($(df --output=avail . | tail -1) - 1024))K filler";
  await run(["sh", "-c", fill], { cwd: scene.disk });
  t.regex(await scene.failure(t, BACKUP), /no space left on device: enlarge/);
  await run(["rm", "filler"], { cwd: scene.disk });
  await scene.check(t, "saved");
});

for (const [name, line, step, directory, message] of [
  [
    "backup",
    BACKUP,
    { pattern: "h2,sync,*" },
    "*incoming*-0/.*incoming*",
    /has no room for a copy/,
  ],
  ["restore", RESTORE, DOWNLOAD, "*incoming*-0/_data", /no space left on device: free/],
] as const)
  faultTest(`${name}: a disk of the home that fills up fails it`, async (t) => {
    const shrink = () => scene.onHome(`mount -t tmpfs -o size=1m small ${directory}`);
    t.regex(await scene.interrupt(t, line, step, shrink), message);
    await scene.onHome(`umount ${directory}`);
    await scene.check(t, "saved");
  });

faultTest("backup and restore: fail while the store is not mounted", async (t) => {
  renameSync(scene.store, `${scene.store}.away`);
  mkdirSync(scene.store);
  for (const line of [BACKUP, RESTORE])
    t.regex(await scene.failure(t, line), /there are no backups at .*: mount the same directory/);
  renameSync(`${scene.store}.away`, scene.store);
  await scene.check(t, "saved");
});

faultTest("backup and restore: fail on a repository with another key", async (t) => {
  const options = { cwd: join(scene.store, "volumes"), env: { RESTIC_PASSWORD: "other" } };
  await run(["sh", "-ec", "mv shop_data away; restic --no-cache -r shop_data init"], options);
  for (const line of [BACKUP, RESTORE])
    t.regex(await scene.failure(t, line), /the key does not open/);
  await run(["sh", "-ec", "rm -r shop_data; mv away shop_data"], options);
  await scene.check(t, "saved");
});

faultTest("backup and move: succeed after all faults, and the store verifies", async (t) => {
  await scene.must("backups run");
  await scene.must("backups verify");
  t.notRegex((await scene.leader.skein("backups", "ls")).stderr, /WARNING/);
  await scene.must(MOVE);
  t.deepEqual(scene.rowsOn(scene.target), ["saved", "saved"]);
  await scene.must("volume move --replace shop_data h2");
});

faultTest("backup and restore: fail if an S3 server stops during the upload", async (t) => {
  const { host } = scene.target;
  const inside = await host.inside([]);
  const server = await serveS3(scene.disk, host.address, (argv) => [...inside, ...argv]);
  const [file, bucket] = [join(scene.directory, "s3.env"), join(scene.disk, "bucket")];
  writeFileSync(
    file,
    Object.entries(S3_CREDENTIALS)
      .map((each) => each.join("="))
      .join("\n"),
  );
  await scene.must(`backups enable ${server.repository} --credentials-file ${file}`);
  await scene.must(BACKUP);
  await scene.write("later");

  const step = { ...UPLOAD, when: `ls ${bucket}/volumes/shop_data/locks | grep -q .` };
  t.regex(await scene.interrupt(t, BACKUP, step, () => server.stop()), /connection refused/);
  t.regex(await scene.failure(t, RESTORE), /connection refused/);

  await scene.check(t, "later");
  t.is(await scene.savedRows(bucket, "latest"), "saved");
});

faultTest("restore --from: succeeds after a wrong key, and a kill at each step", async (t) => {
  const { leader, home, target, keyFile, directory } = scene;
  const store = join(directory, "complete");
  await scene.must(`backups enable ${store}`);
  await scene.must("backups run");
  await Promise.all([home.kill(), target.kill(), scene.must("leave --force")]);
  const line = `restore --from ${store} --advertise-addr ${leader.host.address} --key-file`;
  writeFileSync(join(directory, "wrong"), "0123456789abcdef");
  t.regex(await scene.failure(t, `${line} ${directory}/wrong`), /the key does not open/);
  for (const call of ["snapshots,*", "dump,*", "restore,*/cluster", "restore,*/shop_data"])
    for (const victim of ["program", "leader"] as const) {
      const step = { pattern: `h1,restic,*,${call}`, when: RUNS };
      t.regex(await scene.interrupt(t, `${line} ${keyFile}`, step, victim), MESSAGES[victim]);
    }

  await scene.must(`${line} ${keyFile}`);
  t.deepEqual(scene.rowsOn(leader), ["saved", "saved"]);
});
