import { readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CADDY_IMAGES, importCaddy } from "./proxy/caddy-image.ts";
import { Pebble } from "./proxy/pebble.ts";
import { rigTests } from "./rig/guard.ts";
import { installPackages, onPath } from "./rig/prerequisites.ts";
import { Rig } from "./rig/rig.ts";
import { until } from "./rig/shell.ts";
import { Daemon } from "./skein/daemon.ts";

const rigTest = await rigTests();

const PAGE = readFileSync("docs/start/tutorial.md", "utf8");
/** Step 1 installs the Debian package, which `release/install.slow.ts` covers. */
const BLOCKS = [...PAGE.slice(PAGE.indexOf("\n## 2.")).matchAll(/^```(\w*)\n([^]*?)^```/gm)];
/** The rig's BusyBox is imported under these names, so no registry is needed. */
const IMAGES = [...new Set(PAGE.match(/(?<=image: )\S+/g))];

rigTest("tutorial: every command succeeds and prints the output that the page shows", async (t) => {
  if (!(await onPath("curl"))) await installPackages(["curl"]);
  await using rig = await Rig.up({ hosts: 3, tags: IMAGES });
  const daemons = rig.hosts.map(
    (host, index) => new Daemon(host, ["--hostname", `host${index + 1}`]),
  );
  await Promise.all(daemons.map((daemon) => daemon.start()));
  await Promise.all(daemons.map(installCommand));
  await importCaddy(rig.hosts, "current");
  // The page's name needs no ACME server, but a test must never reach the public one.
  const { directoryUrl } = await Pebble.start(rig.host(1), rig.host(1).address);
  const proxyFlags = `--image ${CADDY_IMAGES.current} --acme-directory ${directoryUrl}`;
  let [output, token] = ["", ""];

  for (const [, language, text = ""] of BLOCKS) {
    const [comment = ""] = /^# .*/.exec(text) ?? [];
    if (language === "yaml") await writeFile(join(rig.host(1).directory, comment.slice(2)), text);
    else if (language === "text") t.regex(output, patternOf(text));
    else {
      const hosts = comment.match(/(?<=host)\d/g) ?? [];
      t.not(hosts.length, 0, `this block must begin with "# on HOST":\n${text}`);
      const script = text
        .replaceAll(/192\.0\.2\.(\d)/g, (_, number) => rig.host(Number(number)).address)
        .replace("skein proxy enable", `$& ${proxyFlags}`)
        .replace("SWMTKN-1-…", token);
      for (const number of hosts) output = await runScript(daemons[Number(number) - 1]!, script);
      token = /SWMTKN-\S+/.exec(output)?.[0] ?? token;
      if (script.includes("skein node ls")) await untilReady(daemons[0]!);
    }
  }

  t.is(await daemons[0]!.must("service", "ls", "--quiet"), "");
});

/** Waits for the state that the page describes after `skein node ls`. */
function untilReady(manager: Daemon): Promise<void> {
  return until("three managers are ready", async () => {
    const nodes = await manager.must("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}");
    return nodes.match(/^Ready (Leader|Reachable)$/gm)?.length === 3;
  });
}

/** Provides `skein` to the scripts of a host. */
async function installCommand({ host, installation }: Daemon): Promise<void> {
  const command = installation.skein.map((word) => `'${word}'`).join(" ");
  await mkdir(join(host.directory, "bin"));
  const script = `#!/bin/sh\nexec ${command} "$@"\n`;
  await writeFile(join(host.directory, "bin/skein"), script, { mode: 0o755 });
}

/** Stops at the first command that fails. */
function runScript({ host, socket }: Daemon, script: string): Promise<string> {
  return host.exec(["sh", "-ec", `PATH=$PWD/bin:$PATH\n${script}`], {
    cwd: host.directory,
    env: { SKEIN_HOST: `unix://${socket}` },
    timeoutMs: 300_000,
  });
}

/** Matches whole lines, in which `…` stands for any word. */
function patternOf(lines: string): RegExp {
  const literal = lines.trimEnd().replace(/[^\w\s…]/g, "\\$&");
  return new RegExp(`^${literal.replaceAll("…", "\\S+")}$`, "m");
}
