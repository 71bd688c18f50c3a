import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { cached } from "./cache.ts";
import { installPackages, onPath } from "./prerequisites.ts";
import { run } from "./shell.ts";

/** This machine's engine, Debian 13's (26.1), and Debian unstable's (28.5 or newer). */
export const ENGINES = ["local", "newer", "newest"] as const;
export type EngineName = (typeof ENGINES)[number];

/** Engine of the hosts that do not select one. Set with RIG_ENGINE. */
export const DEFAULT_ENGINE = parseEngineName(process.env["RIG_ENGINE"] ?? "local");
/** Name of the default engine in test titles. */
export const DEFAULT_ENGINE_TITLE = `docker ${DEFAULT_ENGINE === "local" ? "20.10" : DEFAULT_ENGINE}`;
/** For tests that need Engine 26.1 or newer. */
export const RECENT_ENGINE = DEFAULT_ENGINE === "local" ? "newer" : DEFAULT_ENGINE;

export function parseEngineName(text: string): EngineName {
  const name = ENGINES.find((each) => each === text);
  if (name === undefined) throw new Error(`Unknown engine "${text}": use ${ENGINES.join(", ")}`);
  return name;
}

let newestTree: Promise<string> | undefined;

/** Returns an engine's root file system; undefined for this machine's engine. */
export async function engineTree(engine: EngineName | "none"): Promise<string | undefined> {
  if (engine === "newer") return debianTree("trixie");
  if (engine !== "newest") return undefined;
  return (newestTree ??= newestInstallable(debianTree, console.warn));
}

/** Falls back to Debian 13, because the packages of unstable may be missing or need a newer C library. */
export function newestInstallable(
  install: (release: string) => Promise<string>,
  warn: (text: string) => void,
): Promise<string> {
  return install("sid").catch((error: unknown) => {
    warn(`Cannot build the newest engine, using 26.1 instead: ${String(error)}`);
    return install("trixie");
  });
}

/**
 * Returns the root file system of a Debian release with its Docker Engine. It is built once and
 * cached. Each host mounts a disposable overlay on top of it.
 */
function debianTree(release: string): Promise<string> {
  return cached(`${release}-engine`, async (cwd) => {
    await (release === "sid" ? unpackEngine : bootstrap)(release, join(cwd, "root"));
    return "root";
  });
}

export function composeProgram(): Promise<string> {
  return trixieProgram("docker-compose", "usr/libexec/docker/cli-plugins/docker-compose");
}

export function dockerCliProgram(): Promise<string> {
  return trixieProgram("docker-cli", "usr/bin/docker");
}

/** Unpacks a package of Debian 13 into the cache, and returns its program. Go programs also run on Debian 12. */
export async function trixieProgram(name: string, path: string): Promise<string> {
  const directory = await cached(`trixie-${name}`, async (cwd) => {
    await downloadFromTrixie(name, cwd);
    await run(["sh", "-c", "dpkg -x *.deb . && rm -f *.deb *.bin"], { cwd });
    return ".";
  });
  return join(directory, path);
}

export async function downloadFromTrixie(name: string, cwd: string): Promise<void> {
  const tree = await debianTree("trixie");
  const apt = aptWith(`${tree}/etc/apt/sources.list`, `${tree}/var/lib/apt/lists`, cwd);
  await run([...apt, "download", name], { cwd });
}

/** Returns an apt-get command that leaves this machine's sources, lists and cache alone. */
function aptWith(sources: string, lists: string, cache: string): readonly string[] {
  const options = [
    `Etc::sourcelist=${sources}`,
    "Etc::sourceparts=-",
    `State::lists=${lists}`,
    `Cache=${cache}`,
  ];
  return ["apt-get", "-qq", ...options.flatMap((each) => ["-o", `Dir::${each}`])];
}

/** Unpacks the release's engine over a copy of Debian 13, because a bootstrap of unstable often fails. */
async function unpackEngine(release: string, draft: string): Promise<void> {
  await run(["cp", "-a", await debianTree("trixie"), draft], { timeoutMs: 600_000 });
  await downloadDebianPackages(release, ["docker.io", "containerd"], draft);
  for (const program of ["dockerd", "containerd"])
    await run(["chroot", draft, program, "--version"]);
}

/** Unpacks packages of any release below `root`, without their dependencies. */
export async function downloadDebianPackages(
  release: string,
  names: readonly string[],
  root: string,
): Promise<void> {
  const cwd = join(root, "tmp/packages");
  const options = { cwd, timeoutMs: 600_000 };
  await mkdir(join(cwd, "lists/partial"), { recursive: true });
  const keyring = "/usr/share/keyrings/debian-archive-keyring.gpg";
  const source = `deb [signed-by=${keyring}] ${await debianMirror()} ${release} main\n`;
  await writeFile(join(cwd, "sources.list"), source);
  const apt = aptWith(join(cwd, "sources.list"), join(cwd, "lists"), cwd);
  await run([...apt, "update"], options);
  // Without the release, apt would prefer a newer version that is installed on this machine.
  await run([...apt, "download", ...names.map((name) => `${name}/${release}`)], options);
  await run(["sh", "-ec", 'for each in *.deb; do dpkg -x "$each" "$0"; done', root], options);
  await rm(cwd, { recursive: true });
}

async function bootstrap(release: string, draft: string): Promise<void> {
  if (!(await onPath("mmdebstrap"))) await installPackages(["mmdebstrap"]);
  const packages = "docker.io,iptables,ca-certificates,iproute2,nftables,libatomic1";
  const mirror = await debianMirror();
  const options = [
    ...["--quiet", "--variant=minbase", `--include=${packages}`, "--dpkgopt=force-unsafe-io"],
    // `trixieProgram` reads the package lists.
    "--skip=cleanup/apt/lists",
  ];
  await run(["mmdebstrap", ...options, release, draft, mirror], { timeoutMs: 600_000 });
}

/** Returns this machine's configured mirror, since others may be unreachable. */
async function debianMirror(): Promise<string> {
  const sites = await run(["apt-get", "indextargets", "--format", "$(SITE)"]);
  const site = sites.split("\n").find((line) => /\/debian\/?$/.test(line));
  return site ?? "http://deb.debian.org/debian";
}
