import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { aptGet } from "./apt.ts";
import { attempt, run } from "./shell.ts";
import { HOME } from "./slots.ts";

/** Returns the path of Debian's Prometheus. Only unpacks it, because installing would start a server. */
export async function prometheusProgram(
  name: "prometheus" | "promtool" = "prometheus",
): Promise<string> {
  const program = join(HOME, "cache", name);
  if (existsSync(program)) return program;
  await mkdir(join(HOME, "cache"), { recursive: true });
  const cwd = await mkdtemp(`${program}-`);
  await aptGet(["download", "prometheus"], cwd);
  // A separate package in newer Debian releases.
  if (name === "promtool") await attempt(["apt-get", "-qq", "download", name], { cwd });
  await run(["sh", "-ec", "for file in *.deb; do dpkg --extract $file .; done"], { cwd });
  await rename(join(cwd, "usr/bin", name), program);
  await rm(cwd, { recursive: true });
  return program;
}
