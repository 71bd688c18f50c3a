import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { aptGet } from "./apt.ts";
import { installPackages, onPath, staticBusybox } from "./prerequisites.ts";
import { environment, run } from "./shell.ts";
import { HOME } from "./slots.ts";

const KERNEL = join(HOME, "cache", "debian-kernel");
const MEMORY_MB = 4096;

/** Where the guest sees the directory that it shares with this machine. */
export const SHARED = "/run/shared";
/** When the guest prints this line, qemu is killed, and the guest's page cache is lost. */
export const POWER_CUT = "Cut the power now";

/** Unpacks a kernel package, and builds an initramfs with the modules that mount the root. Argument: busybox. */
const UNPACK_SCRIPT = `set -e
dpkg -x ./*.deb . && rm ./*.deb
[ -d lib ] || ln -s usr/lib lib
version=$(ls lib/modules)
depmod -b . "$version"
cp "boot/vmlinuz-$version" vmlinuz
mkdir initramfs && cp "$1" initramfs/busybox && mv init initramfs/init
modprobe -d . -S "$version" --show-depends -a virtio_pci 9pnet_virtio 9p overlay |
  awk '$1 == "insmod" && !seen[$2]++ { print $2 }' |
  while read -r path; do cp "$path" initramfs; basename "$path"; done > initramfs/modules
cd initramfs && find . | "$1" cpio -o -H newc > ../initrd`;

/** The guest's root is this machine's, read-only, under a layer in memory. */
const INIT_SCRIPT = `#!/busybox sh
set -e
/busybox mkdir -p /bin /lower /layer /new
/busybox --install -s /bin
for module in $(cat /modules); do insmod "/$module"; done
options=trans=virtio,version=9p2000.L,msize=512000
mount -t 9p -o "$options,ro,cache=loose" root /lower
mount -t tmpfs tmpfs /layer
mkdir /layer/upper /layer/work
mount -t overlay -o lowerdir=/lower,upperdir=/layer/upper,workdir=/layer/work overlay /new
mkdir -p /new/usr/lib/modules
mount -o bind /lower${KERNEL}/lib/modules /new/usr/lib/modules
mount -t proc proc /new/proc
mount -t sysfs sysfs /new/sys
mount -t cgroup2 cgroup2 /new/sys/fs/cgroup
mount -t devtmpfs devtmpfs /new/dev
for path in /run /dev/shm ${HOME}/rigs ${HOME}/slots; do
  mkdir -p "/new$path"
  mount -t tmpfs tmpfs "/new$path"
done
mkdir /new${SHARED}
mount -t 9p -o "$options" shared /new${SHARED}
exec switch_root /new /bin/sh ${SHARED}/command.sh
`;

/**
 * Runs a command on Debian's kernel, which has IPVS, and returns its exit code. The guest is emulated
 * and has no network device, so everything that the command needs must be installed already. It can
 * write only to `directory`, which it sees as `SHARED`, and to `disks`, which are raw images.
 */
export async function runOnDebianKernel(
  command: readonly string[],
  directory: string,
  disks: readonly string[] = [],
): Promise<number> {
  await boot(command, directory, disks);
  const status = join(directory, "status");
  if (!existsSync(status)) throw new Error("The virtual machine ended before its command did");
  return Number(await readFile(status, "utf8"));
}

/** Like `runOnDebianKernel`, for a command that prints `POWER_CUT`. Throws if it ends without. */
export async function runUntilPowerCut(
  command: readonly string[],
  directory: string,
  disks: readonly string[],
): Promise<void> {
  const { wasCut } = await boot(command, directory, disks);
  if (!wasCut) throw new Error("The virtual machine ended before the power cut");
}

async function boot(
  command: readonly string[],
  directory: string,
  disks: readonly string[],
): Promise<{ readonly wasCut: boolean }> {
  await prepareKernel();
  await mkdir(directory, { recursive: true });
  await rm(join(directory, "status"), { force: true });
  await writeFile(join(directory, "command.sh"), commandScript(command));
  const share = "local,security_model=none,multidevs=remap";
  const qemu = spawn(
    "nice",
    [
      ...["-n", "19", "qemu-system-x86_64", "-accel", "tcg", "-smp", "1", "-m", `${MEMORY_MB}`],
      // The guest's clock counts instructions, so a busy machine causes no timeouts in the guest.
      ...["-icount", "shift=0"],
      ...["-nodefaults", "-nic", "none", "-display", "none", "-serial", "stdio", "-no-reboot"],
      ...["-kernel", join(KERNEL, "vmlinuz"), "-initrd", join(KERNEL, "initrd")],
      // Without random addresses, qemu can reuse more translated code between processes.
      ...["-append", "console=ttyS0 loglevel=1 panic=-1 mitigations=off norandmaps"],
      ...["-virtfs", `${share},path=/,mount_tag=root,readonly=on`],
      ...["-virtfs", `${share},path=${directory},mount_tag=shared`],
      // This machine's page cache outlives the guest, so the images need no flushes.
      ...disks.flatMap((path) => ["-drive", `file=${path},format=raw,if=virtio,cache=unsafe`]),
    ],
    { stdio: ["ignore", "pipe", "inherit"], env: environment() },
  );
  createInterface(qemu.stdout).on("line", (line) => {
    if (line === POWER_CUT) qemu.kill("SIGKILL");
    console.log(line);
  });
  await once(qemu, "close");
  return { wasCut: qemu.killed };
}

function commandScript(command: readonly string[]): string {
  const quote = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;
  return [
    `export HOME=/root PATH=${quote(environment()["PATH"] ?? "")}`,
    `export RIG_ENGINE=${quote(process.env["RIG_ENGINE"] ?? "local")}`,
    // On a real host, the init system creates these links.
    "ln -s /proc/self/fd /dev/fd",
    ...["stdin", "stdout", "stderr"].map((name, fd) => `ln -s /proc/self/fd/${fd} /dev/${name}`),
    // An engine with its own root file system cannot load modules.
    "modprobe -a br_netfilter vxlan ip_vs ip_vs_rr xt_ipvs",
    // On a real host the engine sets this, and the namespaces of its load balancers inherit it.
    "echo 1 > /proc/sys/net/ipv4/ip_forward",
    `cd ${quote(process.cwd())} && ${command.map(quote).join(" ")}`,
    `echo $? > ${SHARED}/status`,
    "busybox poweroff -f",
  ].join("\n");
}

/** Downloads the kernel into the cache. It is not installed on this machine. */
async function prepareKernel(): Promise<void> {
  if (process.arch !== "x64") throw new Error("The virtual machine needs an x86-64 host");
  if (!(await onPath("qemu-system-x86_64")) || !(await onPath("depmod")))
    await installPackages(["qemu-system-x86", "kmod"]);
  if (existsSync(KERNEL)) return;
  const cwd = `${KERNEL}-${process.pid}`;
  await mkdir(cwd, { recursive: true });
  try {
    await aptGet(["update"]);
    const depends = await run(["apt-cache", "depends", "linux-image-amd64"]);
    const [, name] = /Depends: (linux-image-\S+)/.exec(depends) ?? [];
    if (name === undefined) throw new Error(`linux-image-amd64 names no kernel: ${depends}`);
    await aptGet(["download", name], cwd);
    await writeFile(join(cwd, "init"), INIT_SCRIPT, { mode: 0o755 });
    const busybox = (await staticBusybox()) ?? "busybox";
    await run(["sh", "-c", UNPACK_SCRIPT, "unpack", busybox], { cwd, timeoutMs: 600_000 });
    await rename(cwd, KERNEL);
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}
