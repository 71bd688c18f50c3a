import { aptGet } from "./apt.ts";
import { cached } from "./cache.ts";
import { attempt, run } from "./shell.ts";

/** Returns the path of Debian's Prometheus. Only unpacks it, because installing would start a server. */
export function prometheusProgram(name: "prometheus" | "promtool" = "prometheus"): Promise<string> {
  return cached(name, async (cwd) => {
    await aptGet(["download", "prometheus"], cwd);
    // A separate package in newer Debian releases.
    if (name === "promtool") await attempt(["apt-get", "-qq", "download", name], { cwd });
    await run(["sh", "-ec", "for file in *.deb; do dpkg --extract $file .; done"], { cwd });
    return `usr/bin/${name}`;
  });
}
