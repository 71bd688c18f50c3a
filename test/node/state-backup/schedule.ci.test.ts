import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import test from "ava";
import { runBackupSchedule } from "../../../src/node/state-backup/schedule.ts";
import { daemonCommand } from "../../../src/node/config/daemon-options.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SILENT_LOG } from "../../manager/support/test-store.ts";
import { Machine } from "../machines.ts";
import { backUp, passphrase, temporaryFolder } from "./support.ts";

const nameOf = (day: number): string => `skein-c-2030-01-${day}.backup`;

test.serial(
  "backup schedule: catches up, writes daily, and prunes only its own files after a success",
  async (t) => {
    const [manager] = (await Machine.boot(t, 1)) as [Machine];
    await manager.init();
    const file = await backUp(manager);
    const [directory, keyFile] = [temporaryFolder(t), join(temporaryFolder(t), "key")];
    const foreign = "skein-a-2020-01-01.backup";
    writeFileSync(keyFile, passphrase);
    writeFileSync(join(directory, foreign), "");
    mkdirSync(join(directory, `${nameOf(10)}.partial-abcdef`));
    // Each step ends one sleep of the schedule. `days` are the backups that exist afterwards.
    const steps = [
      { at: "12T02:00", days: [11] },
      { at: "12T02:59", days: [11] },
      { at: "12T03:00", days: [11, 12] },
      { at: "13T03:00", days: [11, 12], isWorker: true },
      { at: "13T03:00", days: [11, 12], isTruncated: true },
      { at: "13T03:05", days: [11, 12] },
      { at: "13T03:05", days: [12, 13] },
      { at: "10T03:00", days: [10, 12, 13] },
    ];
    let step: (typeof steps)[number] | undefined;
    const controller = new AbortController();
    const sleep = async (): Promise<void> => {
      if (step) t.deepEqual(readdirSync(directory), [foreign, ...step.days.map(nameOf)], step.at);
      step = steps.shift();
      if (!step) controller.abort();
    };

    await runBackupSchedule(
      { directory, keyFile, keep: 2, time: "03:00" },
      {
        clock: { ...realClock, sleep, wallMs: () => Date.parse(`2030-01-${step?.at}`) },
        log: SILENT_LOG,
        clusterId: "c",
        status: { isFailing: false, lastSuccessMs: 0 },
        isManager: () => step?.isWorker !== true,
        root: () => "root",
        takeBackup: async () =>
          Readable.from([step?.isTruncated === true ? file.subarray(0, 99) : file]),
      },
      controller.signal,
    );
  },
);

test.serial("backup schedule: writes the day's file again after a root rotation", async (t) => {
  const [manager] = (await Machine.boot(t, 1)) as [Machine];
  await manager.init();
  const file = await backUp(manager);
  const [directory, keyFile] = [temporaryFolder(t), join(temporaryFolder(t), "key")];
  writeFileSync(keyFile, passphrase);
  const [roots, saved] = [["old", "old", "new", "new"], [] as string[]];
  let root = "old";
  const controller = new AbortController();
  const sleep = async (): Promise<void> => {
    if (roots.length === 0) controller.abort();
    root = roots.shift() ?? "";
  };

  await runBackupSchedule(
    { directory, keyFile, keep: 2, time: "03:00" },
    {
      clock: { ...realClock, sleep, wallMs: () => Date.parse("2030-01-12T12:00") },
      log: SILENT_LOG,
      clusterId: "c",
      status: { isFailing: false, lastSuccessMs: 0 },
      isManager: () => true,
      root: () => root,
      takeBackup: async () => {
        saved.push(root);
        return Readable.from([file]);
      },
    },
    controller.signal,
  );

  t.deepEqual(saved, ["old", "new"]);
  t.deepEqual(readdirSync(directory), [nameOf(12)]);
});

for (const [line, message] of [
  ["--backup-directory d", /needs --backup-key-file/],
  ["--backup-key-file k", /needs --backup-directory/],
  ["--backup-keep 0", /from 1 to/],
  ["--backup-time 24:00", /from 00:00 to 23:59/],
  ["--check-config --backup-directory d --backup-key-file missing", /Cannot read the key file/],
] as const) {
  test(`skeind: rejects ${line}`, async (t) => {
    const command = daemonCommand("0", async () => undefined)
      .exitOverride()
      .configureOutput({ writeErr: () => undefined });
    await t.throwsAsync(command.parseAsync(line.split(" "), { from: "user" }), { message });
  });
}
