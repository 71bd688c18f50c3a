import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { HostsScene } from "../hosts/scene.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { ZONE, startBind } from "./bind.ts";
import { prepareBuilds, replaceBaseImage } from "./cloud.ts";
import { SLOW, copyRecipe } from "./scene.ts";
import { lookUp } from "./visitor.ts";

const rigTest = await rigTests();

const [OTHER, FIRST, SECOND] = ["198.51.100.9", "203.0.113.1", "203.0.113.2"];
const RECORDS = `www A ${OTHER}\nblog A ${OTHER}\nalias CNAME WWW`;
const LEFTOVERS = "for kind in service secret network; do skein $kind ls; done";
/** The leader gives this label to each spec that a deployer writes. */
const AS_DEPLOYER = "--label skein.confined=";

const route = (name: string, flags = ""): string =>
  `skein service create -d --replicas 0 --no-resolve-image --network web --name ${name} --route ${name}.${ZONE} ${flags} ${IMAGE}`;
const moveTo = (address: string): string =>
  `skein node update --label-add skein.entry=${address} h1`;

function checks(t: ExecutionContext, scene: HostsScene) {
  const record = async (name: string): Promise<string> =>
    (await lookUp(scene.laptop.address, `${name}.${ZONE}`)).map(({ address }) => address).join();
  return {
    records: (...names: readonly string[]) => Promise.all(names.map(record)),
    untilRecord: (name: string, address: string) =>
      until(`${name} has ${address}`, async () => (await record(name)) === address, SLOW),
    expect: async (script: string, code: number, pattern: RegExp): Promise<void> => {
      const outcome = await scene.attempt(`exec 2>&1\n${script}`);
      t.is(outcome.code, code, `${script}\n${outcome.stdout}`);
      t.regex(outcome.stdout, pattern);
    },
  };
}

rigTest(
  "entry enable: replaces only what an admin has seen, follows the routes, and can be undone",
  async (t) => {
    await using scene = await HostsScene.up({ count: 1 });
    const { expect, records, untilRecord } = checks(t, scene);
    await prepareBuilds(scene, ["bind", "keepalived"]);
    await replaceBaseImage(scene, "bind");
    const [server, key] = [scene.laptop.address, await startBind(scene.laptop, RECORDS)];
    await writeFile(join(scene.folder, "key"), `\ufeff${key.replaceAll("\n", "\r\n")}`);
    await writeFile(join(scene.folder, "wrong"), key.replace(/secret "..../, 'secret "AAAA'));
    await scene.sh(`skein node add root@h1; skein network create -d overlay web
    ${route("www")}; ${route("alias")}; ${route("mail", AS_DEPLOYER)}`);
    const enable = `NAMES=mail.${ZONE} skein entry enable nsupdate --zone ${ZONE.toUpperCase()}. --server ${server} --credentials-file`;

    await expect(`${enable} key --yes`, 1, /would no longer reach www.*--allow-private/);
    await scene.sh(moveTo(FIRST));
    await expect(`${enable} key`, 1, /delete www\S+ A 198.51.100.9[^]*add --yes/);
    t.deepEqual(await records("www"), [OTHER]);
    t.notRegex(await scene.sh(LEFTOVERS), /skein-entry/);
    await expect(`${enable} key --yes`, 0, /mail\S+ is left out[^]*keep +alias[^]*Read back: www/);
    await expect(`${enable} wrong`, 1, /check the zone and the key/);

    await scene.sh(`${route("blog")}; ${route("new")}`);
    await untilRecord("new", FIRST);
    t.deepEqual(await records("www", "blog", "mail"), [FIRST, OTHER, ""]);
    await expect("skein risks || true", 0, /skein entry add 'mail/);
    await scene.sh(`skein entry add mail.${ZONE}; skein entry add --yes blog.${ZONE}`);

    const settings = `SERVER=${server}\nZONE=${ZONE}\nNAMES=Hand.${ZONE}.`;
    await copyRecipe(scene, "nsupdate", "bind", { "key.conf": key, ".env": settings });
    await scene.sh("cd ../dns && skein up");
    await expect(`${enable} key --ttl 5`, 0, /keep +mail[^]*dns_update also applies/);
    await scene.sh(`skein service rm new; ${moveTo(SECOND)}`);
    for (const name of ["www", "hand"]) await untilRecord(name, SECOND);
    t.deepEqual(await records("blog", "mail", "new"), [SECOND, SECOND, FIRST]);
    await expect(`skein entry rm mail.${ZONE}; skein entry`, 0, /mail\S+ is left out/);

    await replaceBaseImage(scene, "keepalived");
    await expect(
      `skein entry enable keepalived --address ${server.replace(/\d+$/, "200")}`,
      0,
      /now keeps/,
    );
    await expect(
      `skein entry disable ${ZONE}; skein entry disable`,
      0,
      /internal\.[^]*keepalived\./,
    );
    t.notRegex(await scene.sh(LEFTOVERS), /skein-entry/);
    await expect(
      "skein entry disable; skein entry",
      0,
      /Nothing is enabled[^]*dns_update has applied/,
    );
    t.deepEqual(await records("www"), [SECOND]);
  },
);
