import { accessSync, constants, existsSync, readFileSync } from "node:fs";
import { getPriority, networkInterfaces } from "node:os";
import { delimiter, join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { MIN_DOCKER_CLI, hasRecentDocker } from "./docker-version.ts";
import { HAS_LOOPBACK_NETWORK, isRoot } from "./platform.ts";

type Program =
  | "bash"
  | "docker"
  | "dpkg-deb"
  | "flock"
  | "git"
  | "micromamba"
  | "openssl"
  | "prlimit"
  | "python3"
  | "script";
export type Requirement =
  | "root"
  | "Linux"
  | "127.0.0.2"
  | "/dev/fd"
  | "CAP_SYS_ADMIN"
  | "IPv6"
  | "a nice value below 19"
  | Program;

type Register = (title: string, body: (t: ExecutionContext) => void | Promise<void>) => void;

const CAP_SYS_ADMIN = 1n << 21n;
const DESCRIPTIONS: Partial<Record<Requirement, string>> = {
  docker: `docker ${MIN_DOCKER_CLI} or newer`,
  Linux: "Linux with /proc and /dev/shm",
  "127.0.0.2": "loopback addresses besides 127.0.0.1",
};

export { isRoot };

/**
 * Returns `test` if this machine meets all `requirements`. Otherwise tests are registered as
 * skipped, with the suffix ` (skipped: needs WHAT)`, which the test runner collects.
 */
export function testNeeding(
  ...requirements: readonly Requirement[]
): Register & { readonly serial: Register } {
  const missing = requirements.find((each) => !isMet(each));
  if (missing === undefined) return test;
  const what = DESCRIPTIONS[missing] ?? missing;
  const skip: Register = (title, body) => test.skip(`${title} (skipped: needs ${what})`, body);
  return Object.assign(skip, { serial: skip });
}

function isMet(requirement: Requirement): boolean {
  if (requirement === "root") return isRoot;
  if (requirement === "CAP_SYS_ADMIN") return isMet("Linux") && mayMount();
  if (requirement === "Linux") return ["/proc/self/stat", "/dev/shm"].every(existsSync);
  if (requirement === "127.0.0.2") return HAS_LOOPBACK_NETWORK;
  if (requirement === "/dev/fd") return existsSync(requirement);
  if (requirement === "IPv6") return hasIpv6Loopback();
  if (requirement === "docker") return hasRecentDocker();
  if (requirement === "a nice value below 19") return getPriority() < 19;
  return (process.env["PATH"] ?? "")
    .split(delimiter)
    .some((folder) => isExecutable(join(folder, requirement)));
}

/** In a container, root usually lacks this capability. */
function mayMount(): boolean {
  const [, mask = "0"] = /^CapEff:\s*(\w+)/m.exec(readFileSync("/proc/self/status", "utf8")) ?? [];
  return (BigInt(`0x${mask}`) & CAP_SYS_ADMIN) !== 0n;
}

function hasIpv6Loopback(): boolean {
  return Object.values(networkInterfaces()).some((addresses) =>
    addresses?.some(({ address }) => address === "::1"),
  );
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
