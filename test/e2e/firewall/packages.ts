import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "../rig/apt.ts";
import { cached } from "../rig/cache.ts";
import type { Host } from "../rig/host.ts";
import { run, until } from "../rig/shell.ts";

const PACKAGES = ["ufw", "firewalld", "dbus-daemon"];

/** Debian 12's packages still have files in /bin, /sbin and /lib, which are links into /usr. */
const UNPACK_SCRIPT = `for top in bin sbin lib; do mkdir -p usr/$top; ln -s usr/$top .; done
for file in *.deb; do dpkg --fsys-tarfile "$file" | tar -x --keep-directory-symlink; done
rm *.deb`;

/**
 * Lays the unpacked packages over /usr and /etc in a host's mount namespace, and does the work of
 * their installation scripts there. Arguments: the packages' tree and the host's directory.
 */
const MOUNT_SCRIPT = `tree=$1 layer=$2/firewall
mkdir "$layer"
mount -t tmpfs tmpfs "$layer"
for top in usr etc; do
  mkdir "$layer/$top" "$layer/$top.work"
  mount -t overlay -o "lowerdir=$tree/$top:/$top,upperdir=$layer/$top,workdir=$layer/$top.work" overlay "/$top"
done
cp --remove-destination "$2/resolv.conf" /etc/resolv.conf
cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw
policy=/usr/share/polkit-1/actions/org.fedoraproject.FirewallD1
ln -sf $policy.server.policy.choice $policy.policy
getent passwd messagebus || useradd --system --no-log-init messagebus`;

/** Gives a host private copies of Debian's ufw and firewalld. Neither is enabled. */
export async function provideFirewalls(host: Host): Promise<void> {
  await host.exec(["sh", "-ec", MOUNT_SCRIPT, "sh", await unpackedPackages(), host.directory]);
}

/** Starts D-Bus and firewalld. An engine uses firewalld only if it starts later. */
export async function startFirewalld(host: Host): Promise<void> {
  await host.exec(["mkdir", "-p", "/run/dbus"]);
  await host.exec(["dbus-daemon", "--system", "--fork", "--nopidfile", "--nosyslog"]);
  const log = join(host.directory, "firewalld.log");
  const options = ["--nofork", "--nopid", "--log-target", "file", "--log-file", log];
  (await host.spawn(["firewalld", ...options])).unref();
  const state = (): ReturnType<Host["attempt"]> => host.attempt(["firewall-cmd", "--state"]);
  await until(`firewalld runs on ${host.name}`, async () => (await state()).code === 0).catch(
    async (error: unknown) => {
      // The log is removed with the rig.
      const logged = await readFile(log, "utf8").catch(String);
      throw new Error([String(error), JSON.stringify(await state()), logged].join("\n"));
    },
  );
}

/**
 * Returns a tree with the packages and the dependencies that this machine lacks. Only unpacks them,
 * because installing would start a firewall on this machine.
 */
export function unpackedPackages(): Promise<string> {
  return cached("firewalls", async (cwd) => {
    await mkdir(join(cwd, "partial"));
    const download = ["--download-only", "--reinstall", "-o", `Dir::Cache::archives=${cwd}`];
    await aptGet(["install", "-y", "--no-install-recommends", ...download, ...PACKAGES]);
    await run(["sh", "-ec", UNPACK_SCRIPT], { cwd });
    return ".";
  });
}
