import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import type { ExecutionContext } from "ava";
import { HostsScene } from "../hosts/scene.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { Pebble } from "../proxy/pebble.ts";
import { blocksOf } from "../recovery/page.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { addressOf } from "../rig/network.ts";
import { until } from "../rig/shell.ts";
import { prepareBuilds, replaceBaseImage } from "./cloud.ts";
import { CloudflareEdge } from "./cloudflare-edge.ts";
import { CloudflareZone } from "./cloudflare-zone.ts";
import { TOKEN, serveApi } from "./recipe.ts";
import { SLOW } from "./scene.ts";

const rigTest = await rigTests();

const [SITE, LATER, DEEP] = ["www.shop.test", "blog.shop.test", "api.eu.shop.test"];
const RECIPE = resolve("deploy/entry/cloudflare/compose.yaml");
const PROJECT = `services:
  web:
    image: ${IMAGE}
    pull_policy: never
    stop_signal: SIGKILL
    command: [sh, -c, 'echo shop > /tmp/index.html; exec httpd -f -h /tmp']
    x-skein: { route: "$ROUTES" }
`;

/** Serves Cloudflare's API and proxy at this machine's address in the rig, and the CA on the laptop. */
async function replaceInternet(t: ExecutionContext, { rig, laptop }: HostsScene) {
  const address = addressOf(rig.slot, 254);
  // The site's former server is behind Cloudflare.
  const zone = new CloudflareZone([
    { id: "old", name: SITE, type: "A", content: laptop.address, ttl: 1, proxied: true },
  ]);
  const pebble = await Pebble.start(laptop, address);
  const ports = { http: 80, https: 443 };
  const origin = { ...ports, ca: await pebble.root() };
  const edge = await CloudflareEdge.start(t, zone, { ...ports, address }, origin);
  const api = await serveApi(
    t,
    async (...call) => {
      const reply = zone.api(...call);
      for (const name of [SITE, LATER, DEEP].filter((each) => zone.serving(each).length > 0))
        if (call[0] === "POST") await pebble.resolve(name, edge.addressOf(name));
      return reply;
    },
    address,
  );
  const recipe = join(laptop.directory, "recipe.yaml");
  await writeFile(recipe, (await readFile(RECIPE, "utf8")).replace(/API: .*/, `API: ${api}`));
  await laptop.exec(["mount", "--bind", recipe, RECIPE]);
  await writeFile(join(laptop.directory, "token.txt"), TOKEN);
  return { edge, pebble };
}

rigTest(
  "tutorial: behind Cloudflare, the first and each later route get a certificate",
  async (t) => {
    t.timeout(900_000);
    await using scene = await HostsScene.up({ count: 1 });
    await prepareBuilds(scene, ["cloudflare"]);
    await replaceBaseImage(scene, "cloudflare");
    await importCaddy([{ socketPath: scene.systems[0]!.path("/run/docker.sock") }], "current");
    const { edge, pebble } = await replaceInternet(t, scene);
    await writeFile(join(scene.folder, "compose.yaml"), PROJECT);
    await scene.sh(`skein node add root@h1
    skein proxy enable --image ${CADDY_IMAGES.current} --acme-directory ${pebble.directoryUrl} --acme-ca ${pebble.serverCa}
    ROUTES=${SITE},${DEEP} skein up`);
    const [command = ""] = blocksOf("start/tutorial.md", "3. Lead visitors to the hosts");
    const pageOf = (name: string): Promise<string> =>
      edge.visit(`http://${name}/`).then(({ text }) => text, String);

    const output = await scene.sh(
      `${command.replace("example.org", "shop.test")} --yes --trust-cloudflare`,
    );

    t.regex(output, /add +api\S+ A \S+ \(not proxied: Cloudflare's free certificate/);
    t.regex(output, /add +www\S+ A \S+ \(proxied once it has a certificate\)[^]*HTTPS is ready/);
    t.deepEqual([edge.isProxied(SITE), edge.isProxied(DEEP)], [true, false]);
    t.deepEqual([await pageOf(SITE), await pageOf(DEEP)], ["shop\n", "shop\n"]);

    await scene.sh(`ROUTES=${SITE},${DEEP},${LATER} skein up`);
    const isServed = async () => edge.isProxied(LATER) && (await pageOf(LATER)) === "shop\n";
    await until("the later name is served through Cloudflare", isServed, SLOW);

    const serial = (): Promise<string> => scene.sh(`skein proxy cert ls --format '{{.ID}}'`);
    const before = await serial();
    await scene.sh(`skein proxy cert renew ${SITE}`);
    await until("the certificate is renewed", async () => (await serial()) !== before, SLOW);
    t.true(edge.isProxied(SITE));
  },
);
