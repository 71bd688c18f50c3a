import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "../rig/apt.ts";
import { CACHE, cached } from "../rig/cache.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";

export const SSH_PACKAGE = join(CACHE, "openssh-server");
export const SSH_PORT = 2222;

/** Only unpacks Debian's server, because its package would start one on this machine. Call it before a host boots. */
export async function installSsh(): Promise<void> {
  if (existsSync(SSH_PACKAGE) && (await onPath("ssh"))) return;
  await installPackages(["openssh-client", "libwrap0"]);
  await cached(SSH_PACKAGE, async (cwd) => {
    await aptGet(["download", "openssh-server"], cwd);
    await run(["sh", "-ec", "dpkg --extract ./*.deb package"], { cwd });
    return "package";
  });
}

/** Gives root on `client` a new key, and replaces the SSH settings that it inherited from this machine. */
export async function createSshClient(client: SystemdHost): Promise<void> {
  await client.sh(`rm -rf /root/.ssh /etc/ssh; mkdir -m 700 /root/.ssh
    ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519`);
}

/** Starts a server that admits only `client`, which learns its host key. */
export async function serveSsh(server: SystemdHost, client: SystemdHost): Promise<void> {
  const key = await readFile(client.path("/root/.ssh/id_ed25519.pub"));
  await server.write("/etc/rig-ssh/authorized", key);
  const hostKey = await server.sh(`cp -a ${SSH_PACKAGE}/usr/. /usr; mkdir -p /run/sshd
    id sshd >/dev/null 2>&1 || useradd --system sshd
    usermod --password '*' root
    ssh-keygen -q -t ed25519 -N '' -f /etc/rig-ssh/key
    /usr/sbin/sshd -f /dev/null -h /etc/rig-ssh/key -p ${SSH_PORT} \\
      -o AuthorizedKeysFile=/etc/rig-ssh/authorized -o StrictModes=no -o PasswordAuthentication=no
    cat /etc/rig-ssh/key.pub`);
  await client.sh(
    `echo '[${server.host.address}]:${SSH_PORT} ${hostKey}' >> /root/.ssh/known_hosts`,
  );
}
