import { attempt, run } from "./shell.ts";

/** Test files run in parallel, and apt waits for only some of its locks. */
const APT = [
  "flock",
  "--close",
  "/var/tmp/skein-rig-apt.lock",
  "apt-get",
  "-o",
  "DPkg::Lock::Timeout=300",
  "-qq",
];

/** Runs apt-get. Retries after an update, because the package lists may be missing or stale. */
export async function aptGet(args: readonly string[], cwd = "/"): Promise<void> {
  const options = { cwd, env: { DEBIAN_FRONTEND: "noninteractive" }, timeoutMs: 600_000 };
  if ((await attempt([...APT, ...args], options)).code === 0) return;
  await run([...APT, "update"], options);
  await run([...APT, ...args], options);
}
