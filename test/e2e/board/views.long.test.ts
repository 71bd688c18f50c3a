import { rigTests } from "../rig/guard.ts";
import { DESKTOP, launchBrowser } from "../skein/browser.ts";
import { visitFailover } from "./failover-views.ts";
import { audit } from "./page.ts";
import { visitShop } from "./shop-views.ts";

const rigTest = await rigTests();

rigTest(
  "board: data, sites and risks are accessible and fit a phone, also in an incident",
  async (t) => {
    await using browser = await launchBrowser();
    const page = await browser.newPage({ viewport: DESKTOP, ignoreHTTPSErrors: true });
    page.setDefaultTimeout(90_000);

    await visitShop(page, () => audit({ t, page }));
  },
);

rigTest(
  "board: the first view follows a failover, fits a phone, and shows markup as text",
  async (t) => {
    await using browser = await launchBrowser();
    const page = await browser.newPage({ viewport: DESKTOP, ignoreHTTPSErrors: true });
    page.setDefaultTimeout(90_000);
    page.on("pageerror", (error) => t.fail(error.message));

    await visitFailover(page, () => audit({ t, page }));
  },
);
