import { access, mkdir, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { installPackages, onPath } from "./prerequisites.ts";
import { run, until } from "./shell.ts";
import { HOME } from "./slots.ts";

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

/** Falls back to Debian 13, because unstable is not installable on every day. */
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
async function debianTree(release: string): Promise<string> {
  const tree = join(HOME, "cache", `${release}-docker`);
  if (await exists(tree)) return tree;
  if (!(await onPath("mmdebstrap"))) await installPackages(["mmdebstrap"]);
  const lock = `${tree}.lock`;
  await mkdir(join(HOME, "cache"), { recursive: true });
  await until(`another process has built ${tree}`, () => tryLock(lock), {
    withinMs: 600_000,
    everyMs: 500,
  });
  try {
    if (!(await exists(tree))) await build(release, tree);
  } finally {
    await rm(lock, { recursive: true, force: true });
  }
  return tree;
}

export function composeProgram(): Promise<string> {
  return trixieProgram("docker-compose", "usr/libexec/docker/cli-plugins/docker-compose");
}

export function dockerCliProgram(): Promise<string> {
  return trixieProgram("docker-cli", "usr/bin/docker");
}

/** Unpacks a package of Debian 13 into the cache, and returns its program. Go programs also run on Debian 12. */
export async function trixieProgram(name: string, path: string): Promise<string> {
  const directory = join(HOME, "cache", `trixie-${name}`);
  const program = join(directory, path);
  if (await exists(program)) return program;
  const tree = await debianTree("trixie");
  const cwd = `${directory}-${process.pid}`;
  await mkdir(cwd, { recursive: true });
  const options = [
    `Etc::sourcelist=${tree}/etc/apt/sources.list`,
    "Etc::sourceparts=-",
    `State::lists=${tree}/var/lib/apt/lists`,
    `Cache=${cwd}`,
  ];
  await run(
    ["apt-get", "-qq", ...options.flatMap((each) => ["-o", `Dir::${each}`]), "download", name],
    { cwd },
  );
  await run(["sh", "-c", "dpkg -x *.deb . && rm -f *.deb *.bin"], { cwd });
  // If another process finished first, keep its copy.
  await rename(cwd, directory).catch(() => rm(cwd, { recursive: true, force: true }));
  return program;
}

async function build(release: string, tree: string): Promise<void> {
  const draft = `${tree}.draft`;
  await rm(draft, { recursive: true, force: true });
  const packages = "docker.io,iptables,ca-certificates,iproute2,nftables";
  const mirror = await debianMirror();
  const options = [
    ...["--quiet", "--variant=minbase", `--include=${packages}`, "--dpkgopt=force-unsafe-io"],
    // `trixieProgram` reads the package lists.
    "--skip=cleanup/apt/lists",
  ];
  await run(["mmdebstrap", ...options, release, draft, mirror], { timeoutMs: 600_000 });
  await rename(draft, tree);
}

/** Returns this machine's configured mirror, since others may be unreachable. */
async function debianMirror(): Promise<string> {
  const sites = await run(["apt-get", "indextargets", "--format", "$(SITE)"]);
  const site = sites.split("\n").find((line) => /\/debian\/?$/.test(line));
  return site ?? "http://deb.debian.org/debian";
}

/** Uses an atomic mkdir as the lock. A stale lock is removed after ten minutes. */
async function tryLock(lock: string): Promise<boolean> {
  try {
    await mkdir(lock);
    return true;
  } catch {
    const stats = await stat(lock).catch(() => undefined);
    const isStale = stats !== undefined && Date.now() - stats.mtimeMs > 600_000;
    if (isStale) await rm(lock, { recursive: true, force: true });
    return false;
  }
}

function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}
