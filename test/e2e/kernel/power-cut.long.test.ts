// Load: busy
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { backupProgram } from "../rig/backup-programs.ts";
import { imageArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { DEFAULT_ENGINE, engineTree } from "../rig/newer-engine.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { runOnDebianKernel, runUntilPowerCut } from "../rig/virtual-machine.ts";
import { createImages, withDisks } from "./disks.ts";
import { readRecords } from "./records.ts";

const rigTest = await rigTests();

rigTest(
  "Debian's kernel: WireGuard and a pause work, and a power cut loses no acknowledged change, move or restore",
  async (t) => {
    // The guest cannot download anything.
    await installMissing();
    await Promise.all([imageArchive(), backupProgram("restic"), engineTree(DEFAULT_ENGINE)]);
    const directory = await mkdtemp(join(tmpdir(), "kernel-"));
    t.teardown(() => rm(directory, { recursive: true }));
    const images = await createImages(directory);

    await runUntilPowerCut(withDisks("first-boot"), directory, images);
    const status = await runOnDebianKernel(withDisks("second-boot"), directory, images);

    t.is(readRecords(directory, "before", "unsynced").length, 3);
    t.deepEqual(readRecords(directory, "after", "unsynced"), [], "the page cache is lost");
    const acknowledged = readRecords(directory, "before", "config");
    const found = readRecords(directory, "after", "config");
    t.log(`${acknowledged.length} configs were acknowledged, and ${found.length} exist`);
    t.true(acknowledged.length > 0);
    t.deepEqual(
      acknowledged.filter((name) => !found.includes(name)),
      [],
      "no acknowledged change is lost",
    );
    t.deepEqual(
      readRecords(directory, "after", "volume"),
      readRecords(directory, "before", "volume"),
    );
    t.is(status, 0, "the services run again");
  },
);
