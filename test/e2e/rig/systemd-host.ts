import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { importImage } from "./engine-image.ts";
import type { Host } from "./host.ts";
import { DEFAULT_ENGINE, engineTree } from "./newer-engine.ts";
import { installPackages } from "./prerequisites.ts";
import { groupOf, joinableDirectory, startTimeOf } from "./processes.ts";
import { until, type Outcome } from "./shell.ts";

export const SYSTEMD = "/lib/systemd/systemd";

/**
 * Turns a disposable copy of this machine's root into a host that starts only the journal, the
 * engine and skeind. It must run inside that copy. Arguments: the checkout and the path of Node.js.
 */
export const INSTALL_SCRIPT = `set -e
checkout=$1 node=$2
cd /
rm -rf etc/systemd/system etc/systemd/system-generators lib/systemd/system-generators \\
  lib/systemd/system/*.target.wants etc/docker etc/skein etc/default/docker etc/default/skeind
mkdir -p etc/systemd/system etc/docker var/lib/docker var/lib/skein var/lib/containerd
: > etc/fstab
hostname | md5sum | cut -c -32 > etc/machine-id
rm -f etc/hostname; hostname > etc/hostname
rm -f etc/resolv.conf; echo "nameserver 127.0.0.1" > etc/resolv.conf
printf '[Journal]\\nStorage=volatile\\nReadKMsg=no\\nAudit=\\n' > etc/systemd/journald.conf
echo '{ "exec-opts": ["native.cgroupdriver=cgroupfs"] }' > etc/docker/daemon.json
for name in skein skeind; do
  rm -f usr/bin/$name usr/local/bin/$name
  printf '#!/bin/sh\\nexec "%s" "%s" "$@"\\n' "$node" "$checkout/build/bin/$name.js" > usr/bin/$name
  chmod 755 usr/bin/$name
done
cp "$checkout/deploy/skeind.service" lib/systemd/system/
systemctl --quiet --root=. mask systemd-journald-audit.socket
systemctl --quiet --root=. add-wants sysinit.target systemd-journald.service
systemctl --quiet --root=. add-wants sockets.target docker.socket
systemctl --quiet --root=. add-wants multi-user.target docker.service skeind.service`;

/**
 * The unit's `CPUWeight` needs a controller that the rig's cgroups may lack, and a kernel with
 * autogroups applies `Nice` only within a session. Without this, skeind has no more CPU time than another rig.
 */
const PRIORITY_SCRIPT = `mkdir -p lib/systemd/system/skeind.service.d
cat > lib/systemd/system/skeind.service.d/rig.conf <<'END'
[Service]
ExecStartPost=-/bin/sh -c 'echo -10 > /proc/$$MAINPID/autogroup'
END`;

/** Arguments: the host's directory, then the paths that may be on other file systems than the root. */
const MOUNT_SCRIPT = `set -e
directory=$1 root=$1/root; shift
mount -t tmpfs tmpfs "$directory/layer"
mkdir "$directory/layer/upper" "$directory/layer/work"
mount -t overlay -o "lowerdir=/,upperdir=$directory/layer/upper,workdir=$directory/layer/work" overlay "$root"
for path; do
  [ ! -e "$root$path" ] || continue
  mkdir -p "$root$path"
  mount --bind -o ro "$path" "$root$path"
done`;

/** Arguments: an engine's root, and the host's. runc stays, because newer builds need a newer C library. */
const ENGINE_SCRIPT = `for path in sbin/dockerd sbin/docker-proxy bin/containerd bin/containerd-shim-runc-v2; do
  mount --bind -o ro "$0/usr/$path" "$1/usr/$path"
done`;

/** New installations of Docker 29 use it by default. */
const CONTAINERD_STORE = `sed -i 's|^{|{ "features": { "containerd-snapshotter": true },|' etc/docker/daemon.json`;

/** These run in the host's directory. */
const BIND_DATA = `for name in docker containerd skein; do
  mkdir -p data/$name root/var/lib/$name
  mount --bind data/$name root/var/lib/$name
done`;
const UNBIND_DATA = "cd root/var/lib; umount -l docker containerd skein";

/**
 * Runs as PID 1 of new namespaces. systemd sees only its own cgroup and a few harmless devices, and
 * can change only the sysctls of its network. Each boot has its own ID.
 */
const BOOT_SCRIPT = `set -e
cd "$1"
mount -t proc proc proc
mount --bind proc/sys/net proc/sys/net
mount --rbind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount -t sysfs sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
for path in run dev; do mount -t tmpfs -o mode=755 tmpfs $path; done
cat proc/sys/kernel/random/uuid > run/boot-id
mount --bind run/boot-id proc/sys/kernel/random/boot_id
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
mkdir dev/pts dev/net
[ ! -e /dev/net/tun ] || cp -a /dev/net/tun dev/net
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
mkdir -p old
pivot_root . old
umount -l /old
exec setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-audit_control \\
  env -i container=skein-rig ${SYSTEMD} --unit=multi-user.target`;

const CLEAN_ENVIRONMENT = ["env", "-i", "HOME=/root", "PATH=/usr/sbin:/usr/bin:/sbin:/bin"];
const TIMEOUT_MS = 300_000;

export async function installSystemd(): Promise<void> {
  if (!existsSync(SYSTEMD)) await installPackages(["systemd"]);
}

/** A rig host on which systemd is PID 1, and runs Debian's units of the engine and Skein's unit. */
export class SystemdHost {
  readonly host: Host;
  #pid = 0;

  private constructor(host: Host) {
    this.host = host;
  }

  /** `host` must have no engine. The script `prepare` runs on it before the first boot. */
  static async up(host: Host, prepare = ""): Promise<SystemdHost> {
    await installSystemd();
    const paths = [process.cwd(), dirname(process.execPath)];
    await host.exec(["sh", "-c", MOUNT_SCRIPT, "mount", host.directory, ...paths]);
    await host.exec(["sh", "-ec", BIND_DATA], { cwd: host.directory });
    const root = join(host.directory, "root");
    const tree = await engineTree(DEFAULT_ENGINE);
    if (tree !== undefined) await host.exec(["sh", "-ec", ENGINE_SCRIPT, tree, root]);
    const store = DEFAULT_ENGINE === "newest" ? CONTAINERD_STORE : "";
    const script = [INSTALL_SCRIPT, PRIORITY_SCRIPT, store, prepare].join("\n");
    const install = ["sh", "-c", script, "install"];
    await host.exec(["chroot", root, ...install, process.cwd(), process.execPath]);
    const system = new SystemdHost(host);
    await system.boot();
    await importImage(system.path("/run/docker.sock"));
    return system;
  }

  /** Returns the path on this machine of a file of the host. It changes with each boot. */
  path(inside: string): string {
    return `/proc/${this.#pid}/root${inside}`;
  }

  async write(path: string, text: string | Uint8Array, mode = 0o644): Promise<void> {
    await mkdir(dirname(this.path(path)), { recursive: true });
    await writeFile(this.path(path), text, { mode });
  }

  /** Runs a shell script as root and returns its output. Throws if it fails. */
  sh(script: string): Promise<string> {
    return this.host.exec(this.#inside(script), { timeoutMs: TIMEOUT_MS });
  }

  /** Like `sh`, but returns the exit code instead of throwing. */
  attempt(script: string): Promise<Outcome> {
    return this.host.attempt(this.#inside(script), { timeoutMs: TIMEOUT_MS });
  }

  /** True after a shutdown or `systemctl reboot`, until `boot`. */
  get isOff(): boolean {
    return startTimeOf(this.#pid) === undefined;
  }

  /** Stops all units and starts systemd again, with an empty /run. The network is not reset. */
  async reboot(whileOff?: () => Promise<unknown>): Promise<void> {
    process.kill(this.#pid, "SIGINT"); // As for Ctrl-Alt-Del.
    await until("systemd has ended", () => this.isOff, { withinMs: TIMEOUT_MS });
    await whileOff?.();
    await this.boot();
  }

  /** Lets `change` replace the file system below the engine's and Skein's data. The host must be off. */
  async changeDisk(change: () => Promise<unknown>): Promise<void> {
    const options = { cwd: this.host.directory };
    await this.host.exec(["sh", "-ec", UNBIND_DATA], options);
    await change();
    await this.host.exec(["sh", "-ec", BIND_DATA], options);
  }

  #inside(script: string): readonly string[] {
    const enter = ["nsenter", "--target", String(this.#pid), "--mount", "--pid", "--ipc"];
    return [...enter, ...CLEAN_ENVIRONMENT, "sh", "-ec", script];
  }

  async boot(): Promise<void> {
    const { slot, name, directory } = this.host.record;
    const group = await joinableDirectory(`${groupOf(slot, name, "daemon")}/${Date.now()}`);
    const unshare = ["unshare", "--pid", "--fork", "--mount", "--ipc", "--cgroup"];
    const child = await this.host.spawn(
      [
        ...["sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', group],
        ...[...unshare, "sh", "-c", BOOT_SCRIPT, "boot", join(directory, "root")],
      ],
      { stdio: ["ignore", "ignore", "pipe"] },
    );
    let stderr = "";
    child.stderr?.on("data", (text: Buffer) => (stderr += text.toString()));
    await until("systemd runs", async () => {
      if (child.exitCode !== null) throw new Error(`systemd has ended: ${stderr}`);
      this.#pid = Number(await readFile(`/proc/${child.pid}/task/${child.pid}/children`, "utf8"));
      const program = await readFile(`/proc/${this.#pid}/comm`, "utf8").catch(() => "");
      // Before that, the paths would lead to this machine's own systemd.
      return program === "systemd\n" && existsSync(this.path("/run/systemd/private"));
    });
    await this.sh("systemctl start docker skeind || { journalctl -n 30 >&2; exit 1; }");
  }
}
