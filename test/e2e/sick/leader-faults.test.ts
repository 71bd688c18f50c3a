import { siteTests } from "./site.ts";

const siteTest = await siteTests();

siteTest(
  "the site outlasts a leader whose disk returns errors",
  { disks: ["h1"], on: { web: ["h1", "h3"] }, hasRoute: true, standby: "auto" },
  async (t, site) => {
    site.begin("every access to the disk fails", "h1");
    await site.disk("h1").fail();
    t.regex((await site.untilPosted(/disk/i)).text, /h1/);
    await site.untilWhole();
    await site.untilListed("h1", false);
  },
);
