// Load: busy
// Boots the emulated machine twice, with systemd and one disk.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IMAGE, imageArchive } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { installMissing, installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import { INSTALL_SCRIPT, SYSTEMD, installSystemd } from "../rig/systemd-host.ts";
import { SHARED, runOnDebianKernel } from "../rig/virtual-machine.ts";
import { RUN_USER } from "./checks.ts";

const rigTest = await rigTests();

const CHECK_UNIT = `[Unit]
After=docker.service skeind.service
SuccessAction=reboot
FailureAction=reboot
[Service]
Type=oneshot
StandardOutput=tty
ExecStart=/bin/sh -c 'sh -ex ${SHARED}/check.sh; echo $$? > ${SHARED}/status'`;

/** Runs as PID 1. The root is lost at each boot, so the folders that matter are on a disk. */
const INIT_SCRIPT = `${INSTALL_SCRIPT}
cp ${SHARED}/check.service /lib/systemd/system
systemctl --quiet --root=/ add-wants multi-user.target check.service
modprobe -a loop ext4 crc32c_generic
mkdir /disk && mount -o loop ${SHARED}/disk /disk
for path in /etc/systemd/system /etc/docker /var/lib/docker /var/lib/skein; do
  if [ ! -d /disk$path ]; then
    mkdir -p /disk$path
    case $path in /etc/*) cp -aT $path /disk$path; esac
  fi
  mount --bind /disk$path $path
done
exec ${SYSTEMD} --unit=multi-user.target`;

const BOOTS = [
  `docker import --change 'CMD ["sleep","3600"]' ${SHARED}/image.tar ${IMAGE}
  ${RUN_USER}
  skein init --advertise-addr 127.0.0.1 >/dev/null
  skein socket take`,
  `docker node ls | grep Leader
  docker -H unix:///run/docker-engine.sock info --format '{{.Swarm.LocalNodeState}}' | grep inactive
  test "$(docker exec user stat -c %i /var/run/docker.sock)" = "$(stat -c %i /run/docker.sock)"
  test "$(stat -c '%a %U %G' /run/docker.sock)" = "660 root docker"`,
];

rigTest("socket take: on Debian's kernel, the socket is Skein's after a reboot", async (t) => {
  await installMissing();
  await installSystemd();
  if (!(await onPath("mkfs.ext4"))) await installPackages(["e2fsprogs"]);
  const directory = await mkdtemp(join(tmpdir(), "skein-machine-"));
  t.teardown(() => rm(directory, { recursive: true, force: true }));
  await run(["mkfs.ext4", "-q", join(directory, "disk"), "1G"]);
  await writeFile(join(directory, "image.tar"), await imageArchive());
  await writeFile(join(directory, "check.service"), CHECK_UNIT);
  const init = ["exec", "sh", "-c", INIT_SCRIPT, "init", process.cwd(), process.execPath];
  for (const [index, script] of BOOTS.entries()) {
    await writeFile(join(directory, "check.sh"), script);
    t.is(await runOnDebianKernel(init, directory), 0, `boot ${index + 1}`);
  }
});
