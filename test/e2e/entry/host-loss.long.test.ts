// Load: alone
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { s3Storage, sftpStorage } from "../backups/storage.ts";
import type { HostsScene } from "../hosts/scene.ts";
import { tagOf } from "../projects/debian-images.ts";
import { CADDY_IMAGES } from "../proxy/caddy-image.ts";
import { Pebble } from "../proxy/pebble.ts";
import { rigTests } from "../rig/guard.ts";
import { onPath } from "../rig/prerequisites.ts";
import { until } from "../rig/shell.ts";
import { ZONE, startBind } from "./bind.ts";
import { addRestic, hostAt, replaceBaseImage, translateAddresses } from "./cloud.ts";
import {
  NAMES,
  SITE,
  SLOW,
  startHosts,
  startVisitor,
  switchOffInTurn,
  untilPrinted,
} from "./scene.ts";
import { lookUp } from "./visitor.ts";

const rigTest = await rigTests();

const HAS_CONDA = await onPath("micromamba");
/** Debian's is older, and keeps its data one level deeper. */
const POSTGRES = HAS_CONDA ? "postgres18" : "postgres";
const PAGE = readFileSync("docs/start/tutorial.md", "utf8");
const STEPS = PAGE.split(/^## /m).filter((section) => /^\d\. /.test(section));
const BLOCK = /^```(\w*)\n([^]*?)^```/gm;
/** Replaces the page's command for Cloudflare, so that a real name server gets the records. */
const NSUPDATE =
  "skein entry enable nsupdate --zone example.org --server ns1.example.org --credentials-file ../key.conf";
/** The default of the recipes. */
const TTL_S = 30;
const VOLUME = "skein volume ls --format '{{.Home}} {{.Standby}}'";
/** The home, then a standby whose copy is less than 20 s old. */
const PROTECTED = /^(host\d) host\d \(1?\d s\w* old\)$/m;
const CHAT = `require("http").createServer((request, response) => request
  .on("data", (data) => require("fs").appendFileSync("posts", data)).on("end", () => response.end())).listen(8099)`;

/** The leader's probes count as visits, so the number depends on the time. */
function anyCount(text: string): string {
  return text.replace(/^Visit \d+$/m, "Visit N");
}

/** Serves DNS, ACME, storage and a chat on the laptop. `adapt` puts them into the page's text. */
async function replaceInternet(scene: HostsScene) {
  const { laptop } = scene;
  await writeFile(join(laptop.directory, "key.conf"), await startBind(laptop));
  const pebble = await Pebble.start(laptop, laptop.address, `${laptop.address}:53`);
  const root = await pebble.root();
  await writeFile(join(laptop.directory, "root.pem"), root);
  const storage = await (HAS_CONDA ? s3Storage : sftpStorage)(laptop);
  await laptop.spawn([process.execPath, "-e", CHAT], { cwd: laptop.directory, stdio: "ignore" });
  await replaceBaseImage(scene, "bind");
  // These replace Docker Hub and Let's Encrypt. The proxy stays off.
  const defaults = [
    `image=${CADDY_IMAGES.current}`,
    `acme-directory=${pebble.directoryUrl}`,
    `acme-ca=$(cat ${pebble.serverCa})`,
  ].map((each) => `--label-add "skein.proxy.${each}"`);
  const address = `$(chroot ../bind /usr/bin/dig +short @${laptop.address} ${SITE} | head -n 1)`;
  const adapt = (text: string): string =>
    text
      .replace(/^FROM python:.*/m, `FROM ${tagOf("python")}`)
      .replace(/^RUN pip .*/m, "")
      .replace("image: postgres:18", `image: ${tagOf(POSTGRES)}\n    pull_policy: never`)
      .replace(/^skein node add .*/m, (line) => `${line}\nskein swarm update ${defaults.join(" ")}`)
      .replace(/s3:\S+ --credentials-file \S+/, storage.args.join(" "))
      .replace("https://chat.example.org", `http://${laptop.address}:8099`)
      .replace(
        /^curl/m,
        `curl -sS --noproxy '*' --cacert ../root.pem --resolve ${SITE}:443:${address}`,
      )
      .replace(/^skein entry enable .*/m, `NODE_EXTRA_CA_CERTS=../root.pem ${NSUPDATE}`)
      .replaceAll(" (proxied once it has a certificate)", "")
      .replace("/var/lib/postgresql", HAS_CONDA ? "$&" : "$&/data")
      .replace("ns1.example.org", laptop.address)
      .replaceAll("shop.example.org", SITE)
      .replaceAll("example.org", ZONE)
      .replaceAll("example-org", ZONE.replace(".", "-"));
  return { adapt, root };
}

rigTest(
  "tutorial: after five commands, the site is served within the TTL and 20 s after any host is off",
  async (t) => {
    t.timeout(1_800_000);
    t.deepEqual(
      STEPS.slice(0, 5)
        .join("")
        .match(/(?<=^skein )\w+/gm),
      ["node", "up", "entry", "backup", "swarm"],
    );
    await using scene = await startHosts(["python", POSTGRES, "bind"], true);
    await scene.addLoopDevices();
    await addRestic(scene);
    await translateAddresses(scene);
    const { adapt, root } = await replaceInternet(scene);
    let output = "";
    for (const [, language, block = ""] of STEPS.flatMap((step) => [...step.matchAll(BLOCK)])) {
      const text = adapt(block);
      if (language === "sh") t.log((output = await scene.sh(`exec 2>&1\n${text}`)));
      else if (language === "text")
        for (const line of text.trimEnd().split("\n"))
          t.true(anyCount(output).includes(anyCount(line)), line);
      else if (language !== "console")
        await writeFile(join(scene.folder, /^# (.+)/.exec(text)![1]!), text);
    }
    const resolve = async () =>
      (await lookUp(scene.laptop.address, SITE)).map(({ address, ttl }) => ({
        address: hostAt(scene, address) ?? "",
        ttl,
      }));
    using visitor = await startVisitor(scene, resolve, root);

    const remaining = new Set(scene.systems);
    await switchOffInTurn(t, scene, visitor, {
      limitMs: (TTL_S + 20) * 1000,
      // The worst case: the database's host, unless that has had its turn.
      async choose() {
        const [, home] = PROTECTED.exec(await untilPrinted(scene, VOLUME, PROTECTED))!;
        const atHome = scene.systems[NAMES.indexOf(home!)]!;
        const system = remaining.has(atHome) ? atHome : [...remaining][0]!;
        remaining.delete(system);
        t.log(`the database is on ${home}`);
        return system;
      },
      untilInUse: ({ host }) =>
        until(
          `DNS has ${host.name}`,
          async () => (await resolve()).some(({ address }) => address === host.address),
          SLOW,
        ),
    });
    t.regex(await scene.sh("cat ../posts"), /host\d is down/);
  },
);
