import { access, open, readFile } from "node:fs/promises";
import { aptGet } from "./apt.ts";
import { attempt, programDirectories } from "./shell.ts";

/** Tests look for these in /proc and /dev before their first use. The kernel loads the others on demand. */
const MODULES = ["br_netfilter", "overlay", "btrfs", "loop"];

/** Returns the reason if this machine cannot run a rig. Installs nothing. */
export async function prerequisites(): Promise<string | undefined> {
  if (process.platform !== "linux") return "needs Linux";
  if (process.getuid?.() !== 0) return "needs root";
  const missing = await missingPackages();
  const apt = await onPath("apt-get");
  const release = await readFile("/etc/os-release", "utf8").catch(() => "");
  if (missing.length > 0 && !(apt && /^ID(_LIKE)?=.*debian/m.test(release))) {
    return `needs Debian, or the equivalents of its packages ${missing.join(", ")}`;
  }
  const unshared = await attempt(["unshare", "--mount", "--uts", "--net", "true"]);
  if (unshared.code !== 0)
    return "needs the right to create namespaces, as in a privileged container";
  return undefined;
}

/** Installs missing packages with apt-get, and loads kernel modules. */
export async function installMissing(): Promise<void> {
  const missing = await missingPackages();
  if (missing.length > 0) await installPackages(missing);
  // Since Debian 13, the CLI is a separate package.
  if (!(await onPath("docker"))) await installPackages(["docker-cli"]);
  // The status is ignored: without /lib/modules, modprobe also fails for built-in modules.
  await attempt(["modprobe", "--all", ...MODULES]);
}

export async function installPackages(packages: readonly string[]): Promise<void> {
  await aptGet(["install", "-y", "--no-install-recommends", ...packages]);
}

export async function onPath(program: string): Promise<boolean> {
  return (await findProgram(program)) !== undefined;
}

async function missingPackages(): Promise<string[]> {
  const requirements: [program: string, package_: string][] = [
    ["dockerd", "docker.io"],
    ["docker", "docker.io"],
    ["iptables", "iptables"],
    ["nft", "nftables"],
    ["ip", "iproute2"],
    ["wg", "wireguard-tools"],
    ["wireguard-go", "wireguard-go"],
    ["tcpdump", "tcpdump"],
    ["conntrack", "conntrack"],
    ["btrfs", "btrfs-progs"],
    ["modprobe", "kmod"],
  ];
  const missing = new Set<string>();
  for (const [program, package_] of requirements)
    if (!(await onPath(program))) missing.add(package_);
  if ((await staticBusybox()) === undefined) missing.add("busybox-static");
  return [...missing];
}

/** Finds a statically linked busybox for the test image. */
export async function staticBusybox(): Promise<string | undefined> {
  const path = await findProgram("busybox");
  if (path === undefined) return undefined;
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(4096), 0, 4096, 0);
    // A dynamic program names its loader in its first page.
    return buffer.subarray(0, bytesRead).includes("/ld-") ? undefined : path;
  } finally {
    await file.close();
  }
}

async function findProgram(program: string): Promise<string | undefined> {
  for (const directory of programDirectories()) {
    const path = `${directory}/${program}`;
    const found = await access(path).then(
      () => true,
      () => false,
    );
    if (found) return path;
  }
  return undefined;
}
