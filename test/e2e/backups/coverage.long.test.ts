// Load: busy
import { readdir, mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { volumeAccess } from "../../../src/features/backups/node/restic/layout.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { useRestic } from "../rig/backup-programs.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import type { Host } from "../rig/host.ts";
import { run } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { STATEFUL_IMAGE, VARIANT_COUNT, generateProject } from "./generated-project.ts";

const rigTest = await rigTests();
const restic = await useRestic();
const sharedCluster = shareCluster({ hosts: 2 }, { managers: 1, nodes: 2 });

const MARK = /mark\.\w+\.\w+\.\w+/g;
/** These end with their container. */
const OWN_LAYER = /\.tmpfs\.|\.oneoff\.(anonymous|image)\./;
/** Naming these as not covered is not enough. */
const MUST_BE_SAVED =
  /^mark\.(single|replicas|stepped|job|scheduled|oneoff)\.(named|renamed|second|relative|absolute|anonymous)\./;

async function logsOf(host: Host): Promise<string> {
  const ids = (await host.docker("ps", "--all", "--quiet")).match(/\w+/g) ?? [];
  const logs = await Promise.all(ids.map((id) => host.attemptDocker("logs", id)));
  return logs.map(({ stdout }) => stdout).join("\n");
}

async function savedFiles(location: string, key: string): Promise<string> {
  let listing = "";
  for (const name of await readdir(join(location, "volumes"))) {
    const { url, password } = volumeAccess({ location, credentials: "", key }, name);
    const env = { RESTIC_REPOSITORY: url, RESTIC_PASSWORD: password };
    listing += await run([restic, "--no-cache", "ls", "latest"], { env });
  }
  return listing;
}

for (let variant = 0; variant < VARIANT_COUNT; variant++) {
  rigTest(`backups run: saves or names each place that project ${variant} can write`, async (t) => {
    const cluster = await sharedCluster();
    const [manager, name] = [cluster.daemon(1), `p${variant}`];
    for (const host of cluster.rig.hosts) {
      await host.docker("create", "--name", "template", IMAGE);
      await host.docker("commit", "--change", "VOLUME /m/image", "template", STATEFUL_IMAGE);
      await host.docker("rm", "template");
    }
    const location = join(dirname(manager.host.directory), `store-${name}`);
    const { file, commands } = generateProject(name, manager.host.directory, variant);
    // Skein creates no path for a service that may run anywhere.
    for (const key of ["anywhere", "global", "globaljob"])
      await mkdir(join(manager.host.directory, `${name}-${key}`));
    const folder = await ProjectFolder.create(manager, name);
    await folder.write("compose.yaml", JSON.stringify(file));
    t.teardown(() => folder.attempt("skein down -v"));
    let printed = "";
    for (const command of commands) printed += await folder.run(command);
    for (const host of cluster.rig.hosts) printed += await logsOf(host);
    const key = await manager.must("backups", "enable", location, "--schedule=off");
    t.teardown(() => manager.skein("backups", "disable"));

    const { code, stderr } = await folder.attempt("skein backups run");

    t.is(code, 0, stderr);
    const saved = await savedFiles(location, key);
    const marks = [...new Set(printed.match(MARK))];
    const isNamed = (mark: string): boolean =>
      new RegExp(`^\\S*${name}\\S*[-_./]${mark.split(".")[1]}2?\\b\\S* is not covered`, "m").test(
        stderr,
      );
    t.is(new Set(marks.map((mark) => mark.split(".")[1])).size, 10, "each service has written");
    t.deepEqual(
      marks
        .filter((mark) => !saved.includes(mark) && !OWN_LAYER.test(mark))
        .filter((mark) => MUST_BE_SAVED.test(mark) || !isNamed(mark)),
      [],
      stderr,
    );
  });
}
