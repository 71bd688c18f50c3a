import type { VolumeSummary } from "../../../src/model/generated/types.ts";
import { siteTests, type SickSite } from "./site.ts";

const siteTest = await siteTests();

/** Waits until the database has left h2, serves again, and has a standby on the third host. */
async function untilHealed(site: SickSite): Promise<VolumeSummary> {
  await site.untilVolume("shop_data", "has left h2", ({ copies }) => copies[0]?.hostname !== "h2");
  await site.untilWhole();
  await site.untilCopied("shop_data");
  return site.volume("shop_data");
}

const DISK_FAULTS = { hangs: "freeze", "turns read-only": "turnReadOnly", dies: "fail" } as const;

for (const [title, fault] of Object.entries(DISK_FAULTS))
  siteTest(
    `the standby takes over from a home whose disk ${title}`,
    { disks: ["h2"], standby: "auto" },
    async (t, site) => {
      site.begin(`the disk ${title}`, "h2");
      await site.disk("h2")[fault]();
      t.is((await untilHealed(site)).failover?.hostname, "h2");
    },
  );

siteTest(
  "a home without inodes sends its last writes",
  { disks: ["h2"], standby: "auto" },
  async (t, site) => {
    const pid = await site.pidOf("h2", "db");
    site.begin("the inodes run out, and the database crashes", "h2");
    await site.disk("h2").useAllInodes();
    process.kill(pid, "SIGKILL");
    const crashedMs = Date.now();
    t.true(((await untilHealed(site)).failover?.lostSinceMs ?? Infinity) > crashedMs);
  },
);
