// Load: alone
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import type { Browser, Page } from "playwright-core";
import type { HostsScene } from "../hosts/scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { launchBrowserOn } from "../skein/browser.ts";
import { ZONE, startBind } from "./bind.ts";
import { replaceBaseImage } from "./cloud.ts";
import { NAMES, PROXY_FLAGS, SITE, SLOW, cutPower, startHosts, untilPrinted } from "./scene.ts";

const rigTest = await rigTests();

const FLOATING = `float.${ZONE}`;
const LIMIT_S = 60;
/** Linux retransmits for 15 minutes on an open connection. */
const CAP_S = 200;
/** After 10 s, Chromium checks a connection with a ping when it uses it again. */
const IDLE_MS = 15_000;
const VOLUME = "skein volume ls --format '{{.Home}} {{.Standby}}'";

const projectWith = (route: string): string => `x-skein: { standby: auto }
services:
  web:
    image: ${IMAGE}
    pull_policy: never
    command: [sh, -c, '[ -e /data/index.html ] || echo shop > /data/index.html; httpd -h /data; trap exit TERM; sleep 86400 & wait']
    healthcheck: { test: [CMD, pidof, httpd], interval: 2s }
    volumes: ["data:/data"]
    x-skein: { route: "${route}" }
volumes:
  data:
`;

/** Runs in the page. Like a patient visitor, it repeats a request only after that has failed. */
const FETCH_UNTIL_SERVED = `(async () => {
  for (const failures = []; ; await new Promise((resolve) => setTimeout(resolve, 1000))) {
    const status = await fetch("/", { cache: "no-store" }).then((reply) => reply.status, String);
    if (status === 200) return failures;
    failures.push(status);
  }
})()`;

/** Serves one site under plain records and under a floating IP. Returns the host that has that IP and the data. */
async function deploy(t: ExecutionContext, scene: HostsScene, address: string) {
  const { laptop, folder, systems } = scene;
  const sh = async (script: string): Promise<string> => {
    const output = await scene.sh(`exec 2>&1\n${script}`);
    t.log(output);
    return output;
  };
  await writeFile(join(folder, "../key"), await startBind(laptop, `float A ${address}`));
  await writeFile(join(folder, "compose.yaml"), projectWith(SITE));
  await replaceBaseImage(scene, "bind");
  await scene.sh(`skein node add ${NAMES.map((name) => `root@${name}`).join(" ")}
    skein proxy enable ${PROXY_FLAGS}
    skein up`);
  const nsupdate = `nsupdate --zone ${ZONE} --server ${laptop.address} --credentials-file ../key`;
  t.regex(await sh(`skein entry enable ${nsupdate}`), /www\S+ answers with status 200/);
  t.regex((await scene.attempt("skein risks")).stdout, /\(plain-dns\)/);
  // The job leaves this name alone, because it leads to an address that is not on the list.
  await writeFile(join(folder, "compose.yaml"), projectWith(`${SITE},${FLOATING}`));
  await scene.sh("skein up");
  await replaceBaseImage(scene, "keepalived");
  t.regex(
    await sh(`skein entry enable keepalived --address ${address}`),
    /float\S+ answers with status 200/,
  );
  const addresses = await Promise.all(systems.map(({ host }) => host.exec(["ip", "address"])));
  const index = addresses.findIndex((each) => each.includes(`${address}/`));
  const name = NAMES[index]!;
  if (!(await scene.sh(VOLUME)).startsWith(name))
    await scene.sh(`skein volume move shop_data ${name}`);
  await untilPrinted(scene, VOLUME, new RegExp(`^${name} host\\d \\(1?\\d s\\w* old\\)$`, "m"));
  return systems[index]!;
}

/** Each attempt has its own connections and cached records, and BIND varies the records' order. */
async function openPage(browser: Browser, name: string, address: string): Promise<Page> {
  let page: Page | undefined;
  const isConnected = async (): Promise<boolean> => {
    await page?.close();
    page = await browser.newPage({ ignoreHTTPSErrors: true });
    const response = await page.goto(`https://${name}/`);
    return response?.ok() === true && (await response.serverAddr())?.ipAddress === address;
  };
  await until(`${name} is served by ${address}`, isConnected, SLOW);
  return page!;
}

rigTest(
  "browser: with keepalived, a page is served within 60 s after its host has lost power",
  async (t) => {
    t.timeout(1_200_000);
    await using scene = await startHosts(["bind", "keepalived"]);
    await scene.addLoopDevices();
    const { laptop } = scene;
    const address = laptop.address.replace(/\d+$/, "200");
    const system = await deploy(t, scene, address);
    // A failed ARP lookup would tell the browser within seconds. No such error crosses the Internet.
    const mac = (await system.host.exec(["cat", "/sys/class/net/eth0/address"])).trim();
    await laptop.exec([
      "ip",
      "neighbour",
      "replace",
      system.host.address,
      "lladdr",
      mac,
      "dev",
      "eth0",
    ]);
    await using browser = await launchBrowserOn(laptop, [SITE, FLOATING]);
    const pages = {
      "keepalived, connection just used": await openPage(browser, FLOATING, address),
      "keepalived, idle connection": await openPage(browser, FLOATING, address),
      "plain DNS, connection just used": await openPage(browser, SITE, system.host.address),
      "plain DNS, idle connection": await openPage(browser, SITE, system.host.address),
    };
    await sleep(IDLE_MS);
    for (const [title, page] of Object.entries(pages))
      if (title.endsWith("just used")) await page.evaluate(FETCH_UNTIL_SERVED);

    const startMs = performance.now();
    await scene.rig.network.cut(system.host.name);
    const cap = sleep(CAP_S * 1000, undefined, { ref: false });
    const waits = Object.entries(pages).map(async ([title, page]) => {
      const failures = await Promise.race([page.evaluate<unknown[]>(FETCH_UNTIL_SERVED), cap]);
      const seconds = Math.round((performance.now() - startMs) / 1000);
      const outcome = failures ? `served, with the failures [${failures.join()}]` : "still waiting";
      t.log(`${title}: after ${seconds} s ${outcome}`);
      if (title.startsWith("keepalived")) t.true(seconds <= LIMIT_S, title);
    });
    await Promise.all([cutPower(scene, system), ...waits]);
  },
);
