// Load: busy
import { readFileSync } from "node:fs";
import { readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { s3Storage, sftpStorage } from "../backups/storage.ts";
import { HostsScene } from "./scene.ts";
import { installBuildx } from "../images/support.ts";
import { archiveOf, tagOf, type ImageName } from "../projects/debian-images.ts";
import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { Pebble } from "../proxy/pebble.ts";
import { backupProgram } from "../rig/backup-programs.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { startRegistry } from "../rig/registry.ts";
import { run, until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";

const rigTest = await rigTests();

const PAGE = readFileSync("test/fixtures/first-steps.md", "utf8");
const STEPS = PAGE.split(/^## /m).slice(1);
const BLOCK = /^```(\w*)\n([^]*?)^```/gm;
const NAMES = ["host1", "host2", "host3"];
/**
 * Shortens the waits of each deployment. `web` sets no monitor period, so `up` waits for its
 * replaced tasks. They serve until the nodes have withdrawn them, and the page expects the new version.
 */
const OVERRIDE = `services:
  web:
    healthcheck: &quick { interval: 1s, start_period: 1m }
    deploy: { update_config: { parallelism: 2 } }
  db:
    healthcheck: *quick
    deploy: { update_config: { monitor: 100ms } }
`;

rigTest("tutorial: every command succeeds and prints the output that the page shows", async (t) => {
  if (!(await onPath("curl"))) await installPackages(["curl"]);
  await using scene = await HostsScene.up({ count: NAMES.length, names: NAMES });
  const adapt = await replaceInternet(scene);
  await writeFile(join(scene.folder, "compose.override.yaml"), OVERRIDE);
  let output = "";

  for (const step of STEPS) {
    if (step.includes("Switch `host3` off")) await switchOff(scene);
    for (const [, language, text = ""] of adapt(step).matchAll(BLOCK)) {
      if (language === "sh") output = await scene.sh(text);
      else if (language === "text") t.regex(output, patternOf(text));
      else await writeFile(join(scene.folder, /^# (.+)/.exec(text)![1]!), text);
    }
  }

  t.is(await scene.sh("skein service ls --quiet"), "");
});

/** Serves images, ACME and storage on the rig. Returns a function that puts them into the page's text. */
async function replaceInternet({
  rig,
  laptop,
  systems,
}: HostsScene): Promise<(text: string) => string> {
  const registry = await startRegistry(laptop);
  const { directoryUrl } = await Pebble.start(laptop, rig.host(1).address);
  const storage = await ((await onPath("micromamba")) ? s3Storage : sftpStorage)(laptop);
  await installBuildx(laptop);
  await symlink("docker-config", join(laptop.directory, ".docker"));
  await provision(systems, registry);
  const proxyFlags = `--image ${registry}/${CADDY_IMAGES.current} --acme-directory ${directoryUrl}`;
  return (text) =>
    text
      .replace(/(?<=FROM |image: )(\w+):\S+/g, (_, name: ImageName) => `${registry}/${tagOf(name)}`)
      .replace(/^RUN pip .*/m, "")
      .replace("skein proxy enable", `$& ${proxyFlags}`)
      .replace(/(?<=skein backup enable ).*/, storage.args.join(" "))
      .replace(/(?<=\/\/|::)host(\d)/g, (_, number) => rig.host(Number(number)).address);
}

/** Adds restic, as the package does, and the images under the name of the empty registry. */
async function provision(systems: readonly SystemdHost[], registry: string): Promise<void> {
  const restic = await readFile(await backupProgram("restic"));
  const archives = { python: await archiveOf("python"), postgres: await archiveOf("postgres") };
  const engines = systems.map((system) => ({
    system,
    socketPath: system.path("/run/docker.sock"),
  }));
  await importCaddy(engines, "current");
  await Promise.all(
    engines.map(async ({ system, socketPath }, index) => {
      const image = index === 0 ? "python" : "postgres";
      await system.write("/usr/bin/restic", restic, 0o755);
      await run(["docker", "--host", `unix://${socketPath}`, "load", "--input", archives[image]]);
      for (const tag of [tagOf(image), CADDY_IMAGES.current])
        await system.sh(`docker tag ${tag} ${registry}/${tag}`);
    }),
  );
}

async function switchOff(scene: HostsScene): Promise<void> {
  await scene.rig.network.cut(scene.rig.host(3).name);
  await scene.rig.host(3).crash();
  const isDown = async (): Promise<boolean> =>
    /host3 +Down/.test((await scene.attempt("skein node ls")).stdout);
  await until("host3 is down", isDown, { withinMs: 120_000, everyMs: 1000 });
}

/** Matches whole lines, in which `…` stands for any word. */
function patternOf(lines: string): RegExp {
  const literal = lines.trimEnd().replace(/[^\w\s…]/g, "\\$&");
  return new RegExp(`^${literal.replaceAll("…", "\\S+")}$`, "m");
}
