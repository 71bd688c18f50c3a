import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { archiveOf, tagOf } from "../projects/debian-images.ts";
import { blockOf, blocksOf } from "../recovery/page.ts";
import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { hostsOfReplicas, loseHost, replaceNginx, requestAt } from "../services/nginx.ts";
import { PROXY_FLAGS, startHosts } from "./scene.ts";

const rigTest = await rigTests();

function commandsOf(heading: string): string {
  return blocksOf("../README.md", heading).join("\n");
}

rigTest(
  "readme: its service survives a host, and its Compose file serves a site with a standby",
  async (t) => {
    t.timeout(900_000);
    await using scene = await startHosts(["python"], true);
    await scene.addLoopDevices();
    for (const system of scene.systems) {
      const engine = `unix://${system.path("/run/docker.sock")}`;
      await run(["docker", "--host", engine, "load", "-i", await archiveOf("postgres18")]);
    }
    const services = commandsOf("Replicated services").replace(/^npm run link .*/m, "");
    t.log(await scene.sh(`exec 2>&1\n${await replaceNginx(scene, services)}`));
    t.is((await hostsOfReplicas(scene, "hello")).size, 6);
    // Only the images and the site's name differ, because the rig has no internet.
    const files = {
      "app.py": blockOf("docs/start/tutorial.md", "python"),
      Dockerfile: `FROM ${tagOf("python")}\nCOPY app.py /\nCMD ["python3", "/app.py"]\n`,
      "compose.yaml": blockOf("README.md", "yaml")
        .replace("postgres:18", tagOf("postgres18"))
        .replace("shop.example.org", "shop.internal"),
    };
    for (const [name, text] of Object.entries(files))
      await writeFile(join(scene.folder, name), text);
    const commands = commandsOf("Compose files")
      .replace(/^skein up /m, `skein proxy enable ${PROXY_FLAGS}\n$&`)
      .replace(/^skein (entry|board|rollback) .*/gm, "");

    const output = await scene.sh(`exec 2>&1\n${commands}`);

    t.log(output);
    t.notRegex(output, /^WARNING/m);
    t.regex(await scene.sh("skein volume ls --format '{{.Standby}}'"), /^host\d/);
    const site = `--resolve shop.internal:443:${scene.systems[1]!.host.address} https://shop.internal`;
    const visit = `skein proxy cert root > ../root.pem; curl -sS --noproxy '*' --cacert ../root.pem ${site}`;
    t.regex(await scene.sh(visit), /^Visit \d+$/);

    await loseHost(scene, "host3", "hello");
    t.is(await requestAt(scene, scene.systems[0]!), "hello");
  },
);
