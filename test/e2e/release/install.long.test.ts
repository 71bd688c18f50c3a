import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ExecutionContext } from "ava";
import { SKEIN_VERSION } from "../../../src/base/version.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { run, until } from "../rig/shell.ts";
import { releaseClone, releaseFile, testedCommit } from "./builds.ts";
import { checkFirstService, commitsIn } from "./first-service.ts";
import { BUILD_TIMEOUT, FreshRoot } from "./fresh-root.ts";

const rigTest = await rigTests();
const COMMIT = await testedCommit();

const DEBIAN_UNIT = "/usr/lib/systemd/system/skeind.service";
const ENABLED_UNIT = "/etc/systemd/system/multi-user.target.wants/skeind.service";

async function checkInstallation(
  t: ExecutionContext,
  root: FreshRoot,
  skein = "skein",
): Promise<void> {
  await checkFirstService(t, root, skein);
  t.deepEqual(commitsIn(await root.sh(`${skein} version`)), [COMMIT, COMMIT]);
}

async function checkBackup(t: ExecutionContext, root: FreshRoot, skein = "skein"): Promise<void> {
  t.regex(
    await root.sh(`${skein} backups enable /store; ${skein} backups run`),
    /\(state\): saved/,
  );
}

async function unpackArchive(
  t: ExecutionContext,
  root: FreshRoot,
  architecture: string,
): Promise<void> {
  const file = await releaseFile(`${architecture}.tar.gz`);
  const megabytes = statSync(file).size / 1e6;
  t.log(`${architecture} archive: ${megabytes.toFixed(1)} MB`);
  t.true(megabytes < 66);
  await root.copyIn(file);
  await root.sh("tar -xzf skein-*.tar.gz -C /usr/local --strip-components=1 --no-overwrite-dir");
}

rigTest("npm install -g FILE: the package of a clean clone runs a service", async (t) => {
  await using root = await FreshRoot.up();
  await root.installNode();
  await root.copyIn(await releaseFile(".tgz"));
  await root.sh("npm install -g --offline ./skein-*.tgz");
  await root.startDaemon("skeind");
  await checkInstallation(t, root);
});

rigTest("npx --package FILE: runs a service", async (t) => {
  await using root = await FreshRoot.up();
  await root.installNode();
  await root.copyIn(await releaseFile(".tgz"));
  const npx = "npx --yes --offline --package ./skein-*.tgz";
  t.regex(await root.sh(`${npx} skein --version`), /^skein version/);
  await root.startDaemon(`${npx} skeind`);
  await checkInstallation(t, root, `${npx} skein`);
});

rigTest("npm install -g git+file: runs a service after the repository is deleted", async (t) => {
  await using root = await FreshRoot.up();
  await root.installNode();
  await root.aptInstall("git");
  await root.copyIn(join(await releaseClone(), ".git"), "/root/skein.git");
  await root.online("npm install -g git+file:///root/skein.git; rm -r skein.git .npm");
  await root.startDaemon("skeind");
  await checkInstallation(t, root);
});

rigTest("x64 archive: runs a service without Node.js, also when moved and linked", async (t) => {
  await using root = await FreshRoot.up();
  await unpackArchive(t, root, "x64");
  await root.startUnit("/usr/local/lib/systemd/system/skeind.service");
  await checkInstallation(t, root);
  await checkBackup(t, root);

  await root.sh("mv /usr/local '/opt/my skein'; ln -s '/opt/my skein/bin/skein' /usr/bin");
  t.regex(await root.sh("skein node ls"), /Leader/);
});

rigTest("arm64 archive: has only arm64 binaries, and creates a cluster under qemu", async (t) => {
  await using root = await FreshRoot.up();
  await unpackArchive(t, root, "arm64");
  await root.aptInstall("qemu-user-static libstdc++6-arm64-cross libatomic1-arm64-cross file");
  const lib = "/usr/local/lib/skein";
  const types = await root.sh(`find ${lib} -type f -name '*node' -exec file -b {} + | cut -d, -f2`);
  t.deepEqual(types.split("\n"), [" ARM aarch64", " ARM aarch64"]);

  const bin = `qemu-aarch64-static -L /usr/aarch64-linux-gnu ${lib}/node/bin/node ${lib}/build/bin`;
  await root.startDaemon(`${bin}/skeind.js --engine process`);
  await root.sh(`${bin}/skein.js init --advertise-addr ${root.host.address}`);
  const version = await root.sh(`${bin}/skein.js version`);
  t.deepEqual(commitsIn(version), [COMMIT, COMMIT]);
  t.regex(version, /linux\/arm64/);
});

rigTest(
  "Debian package: installs with a valid unit, runs a service, upgrades and purges",
  async (t) => {
    await using root = await FreshRoot.up();
    await root.aptInstall("systemd man-db wireguard-tools");
    await root.copyIn(await releaseFile("amd64.deb"));
    await root.sh("groupdel docker; apt install -y --no-install-recommends ./skein_*.deb");
    t.is(await root.sh(`systemd-analyze verify ${DEBIAN_UNIT} 2>&1; dpkg --verify skein`), "");
    t.is(await root.sh("systemctl is-enabled skeind"), "enabled");
    t.regex(await root.sh("man skein service-create"), /--replicas/);
    t.regex(await root.sh("man skeind"), /--state-dir/);
    t.regex(await root.sh("find /usr -path '*/share/doc/skein/docs/*'"), /start\/tutorial\.md/);
    await root.sh("bash -ec '. /usr/share/bash-completion/completions/skein; complete -p skein'");

    const stop = await root.startUnit(DEBIAN_UNIT);
    await checkInstallation(t, root);
    t.regex(await root.sh("useradd -G docker ada; runuser -u ada skein node ls"), /Leader/);
    await t.throwsAsync(root.sh("runuser -u nobody skein node ls"), { message: /permission/i });

    await root.sh(`skein service create --name kept ${IMAGE}`);
    const container = await root.host.docker("ps", "-q");
    await root.sh(`dpkg-deb -R skein_*.deb next; sed -i '/^Version/s/$/.1/' next/DEBIAN/control
    dpkg-deb -Znone -b next next.deb`);
    t.regex(await root.sh("apt-get install -y --no-install-recommends ./next.deb"), /^1 upgraded/m);
    await stop();
    await root.startUnit(DEBIAN_UNIT);
    await until("the service is listed", async () =>
      (await root.sh("skein service ls || true")).includes("1/1"),
    );
    t.is(await root.host.docker("ps", "-q"), container);

    await root.sh(`test -L ${ENABLED_UNIT}; apt purge -y skein; test ! -L ${ENABLED_UNIT}
    test ! -e /usr/lib/skein; test -f /var/lib/skein/state.json`);
  },
);

rigTest("Dockerfile: the image runs a service on the host's engine", async (t) => {
  await using root = await FreshRoot.up();
  const { socketPath } = root.host;
  const clone = await releaseClone();
  await importBaseImage(t, root, clone);
  const env = { DOCKER_HOST: `unix://${socketPath}`, NODE_IMAGE: "base" };
  await run([process.execPath, "build/tools/release.js", "image"], {
    cwd: clone,
    env,
    ...BUILD_TIMEOUT,
  });

  await root.copyIn(await run(["sh", "-c", "command -v docker"]), "/usr/local/bin/docker");
  const mounts = "-v /var/run/docker.sock:/var/run/docker.sock -v /run/skein:/run/skein";
  await root.startDaemon(
    `docker run --name skeind --network host ${mounts} skein:${SKEIN_VERSION}`,
  );
  await checkInstallation(t, root, "docker exec skeind skein");
  await checkBackup(t, root, "docker exec skeind skein");
});

/** Imports the root as the image `base`, with the release's Node.js. Builds use its npm cache offline. */
async function importBaseImage(t: ExecutionContext, root: FreshRoot, clone: string): Promise<void> {
  await root.installNode();
  await unpackArchive(t, root, "x64");
  await root.sh("cd /usr/local; mv lib/skein/node/bin/node bin; rm -r lib/skein bin/skein*");
  for (const name of ["package.json", "package-lock.json"]) await root.copyIn(join(clone, name));
  await root.online("npm ci --ignore-scripts");
  // The rig's engine has no network, so this step of the build runs here.
  const dockerfile = readFileSync(join(clone, "deploy/Dockerfile"), "utf8");
  await root.online(/command -v restic[^}]+}/.exec(dockerfile)![0]);
  const archive = join(root.host.directory, "base.tar");
  const excluded =
    "--exclude='usr/*bin/docker*' --exclude='usr/bin/containerd*' --exclude=usr/share";
  await root.sh(`tar -cf ${archive} -C / ${excluded} bin etc lib lib64 tmp usr root/.npm`);
  await run(
    [
      "docker",
      "--host",
      `unix://${root.host.socketPath}`,
      "import",
      "--change",
      "ENV npm_config_offline=true npm_config_update_notifier=false npm_config_audit=false",
      archive,
      "base",
    ],
    BUILD_TIMEOUT,
  );
}
