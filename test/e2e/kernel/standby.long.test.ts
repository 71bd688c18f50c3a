// Load: busy
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { imageArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { DEFAULT_ENGINE, engineTree } from "../rig/newer-engine.ts";
import { installMissing } from "../rig/prerequisites.ts";
import { runOnDebianKernel, runUntilPowerCut } from "../rig/virtual-machine.ts";
import { createImages, withDisks } from "./disks.ts";
import { readRecords } from "./records.ts";

const rigTest = await rigTests();

rigTest(
  "Debian's kernel: after a power cut of both hosts, the standby has the copy that the leader recorded",
  async (t) => {
    // The guest cannot download anything.
    await installMissing();
    await Promise.all([imageArchive(), engineTree(DEFAULT_ENGINE)]);
    const directory = await mkdtemp(join(tmpdir(), "kernel-"));
    t.teardown(() => rm(directory, { recursive: true }));
    const images = await createImages(directory);

    await runUntilPowerCut(withDisks("standby-boot"), directory, images);
    const status = await runOnDebianKernel(withDisks("standby-boot"), directory, images);

    t.is(status, 0, "the service runs on the standby");
    t.deepEqual(readRecords(directory, "after", "unsynced"), [], "the page cache is lost");
    t.deepEqual(
      readRecords(directory, "after", "volume"),
      readRecords(directory, "before", "volume"),
    );
  },
);
