import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { composeOverTcp } from "../skein/from-elsewhere.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();

const sharedCluster = shareCluster({ hosts: [{}] }, { managers: 1, nodes: 1 });

const AS_MAC = `NODE_OPTIONS=--import=data:text/javascript,Object.defineProperty(process,'platform',{value:'darwin'})`;
const FILES = `mkdir bin uploads certs; echo k | tee key certs/key uploads/a; chmod 600 key certs/key
  chown -R 501:20 .; ln -s "$(command -v $0)" bin/tar`;
const USE_ALL = "cat /key /certs/key; touch /uploads/a /uploads/b /new/c";

/** Deploys files of a Mac's user from another machine, to an image whose user has a name. */
async function project(name: string, tar: string, variables: readonly string[]) {
  const daemon = (await sharedCluster()).daemon(1);
  const { host, socket, installation } = daemon;
  const id = await host.docker("create", IMAGE);
  await host.docker("commit", "--change", "USER nobody", id, `${IMAGE}-${name}`);
  await host.docker("rm", id);
  const folder = await ProjectFolder.create(daemon, name);
  const volumes = ["./key:/key:ro", "./certs:/certs:ro", "./uploads:/uploads", "./new:/new"];
  const deploy = { update_config: { monitor: "100ms" } };
  const app = { image: `${IMAGE}-${name}`, restart: "always", init: true, volumes, deploy };
  await folder.write("compose.yaml", JSON.stringify({ services: { app } }));
  await run(["sh", "-ec", FILES, tar], { cwd: folder.path });
  const skein = ["env", ...variables, ...installation.skein];
  const laptop = { socket, installation: { ...installation, skein } };
  return { host, folder, up: () => composeOverTcp(laptop, folder.path, "up", "--yes") };
}

for (const tar of ["bsdtar", "tar"])
  rigTest(`up: from macOS with ${tar}, the image's user can use all mounted files`, async (t) => {
    if (!(await onPath(tar))) await installPackages(["libarchive-tools"]);
    const { host, folder, up } = await project(tar, tar, [AS_MAC]);

    const { code, stderr } = await up();
    t.is(code, 0, stderr);
    t.notRegex(stderr, /WARNING/);
    t.regex((await up()).stdout, /ready, unchanged/);
    await folder.runShell(`skein compose exec -T app sh -ec '${USE_ALL}'`);
    t.notRegex(await host.docker("ps", "--all", "--no-trunc"), /"unused/);
  });

rigTest("up: from Linux, it names each path that the user cannot use, and a fix", async (t) => {
  const { folder, up } = await project("linux", "tar", []);

  const { stderr } = await up();

  t.deepEqual(
    stderr.match(/(?<=65534, which cannot )\w+ \S+/g)?.sort(),
    ["read ./certs", "read ./key", "write ./new", "write ./uploads"],
    stderr,
  );
  for (const line of stderr.match(/skein compose run[^"]+/g) ?? []) await folder.runShell(line);
  await folder.run("skein compose exec -T app touch /uploads/b /new/c");
});
