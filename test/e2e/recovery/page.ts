import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { must } from "../../../src/base/assert.ts";
import { until } from "../rig/shell.ts";
import type { NodeJson } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import type { RecoveryScene } from "./scene.ts";

/** Returns the code blocks between a heading and the next one. */
export function blocksOf(page: string, heading: string, language = "sh"): readonly string[] {
  const sections = readFileSync(join("docs", page), "utf8").split(/^##+ /m);
  const section = must(
    sections.find((each) => each.startsWith(`${heading}\n`)),
    `${page} has no section "${heading}"`,
  );
  const blocks = [...section.matchAll(/^```(\w+)\n([^]*?)\n```/gm)];
  return blocks.flatMap(([, each, text = ""]) => (each === language ? text : []));
}

/** Runs a block line by line. Its comments name the hosts and the waits, as test/e2e/README.md describes. */
export async function follow(scene: RecoveryScene, block: string | undefined): Promise<void> {
  for (const line of must(block, "the section has no such block").split("\n")) {
    const [command = "", comment = ""] = line.split(/\s*# /);
    const numbers = /\bon ((?:host\d(?: and )?)+)/.exec(comment)?.[1]?.match(/\d/g) ?? ["1"];
    await setTimeout(1000 * Number(/(\d+) s later/.exec(comment)?.[1] ?? 0));
    for (const number of numbers) {
      const daemon = scene.hosts[Number(number) - 1]!;
      const script = substitute(scene, daemon, command);
      if (/once .* Down/.test(comment)) await untilDown(daemon, script.split(" ").slice(3));
      if (script === "systemctl stop skeind") await daemon.kill("SIGTERM");
      else if (script === "systemctl start skeind") await daemon.start();
      else await scene.shell(daemon, script);
    }
  }
}

function substitute(
  { hosts, ids, token, cluster }: RecoveryScene,
  { host }: Daemon,
  command: string,
): string {
  return command
    .replaceAll(/OLD-ID-OF-host(\d)/g, (_, number) => ids[Number(number) - 1]!)
    .replaceAll(/\bhost(\d)/g, (_, number) => hosts[Number(number) - 1]!.name)
    .replaceAll(/192\.0\.2\.(\d)/g, (_, number) => hosts[Number(number) - 1]!.host.address)
    .replaceAll("/var/lib", host.directory)
    .replaceAll(/[\w.-]+\.(?:backup|tar|tgz)\b/g, (file) =>
      join(cluster.rig.host(1).directory, file),
    )
    .replace("SWMTKN-1-…", token);
}

async function untilDown(manager: Daemon, nodes: readonly string[]): Promise<void> {
  for (const node of nodes) {
    const isDown = async (): Promise<boolean> =>
      (await manager.get<NodeJson>(`/nodes/${node}`))?.Status.State === "down";
    await until(`${node} is down`, isDown, { withinMs: 60_000, everyMs: 200 });
  }
}

/** Returns the first block in that language. `page` is relative to the checkout. */
export function blockOf(page: string, language: string): string {
  return new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, "m").exec(
    readFileSync(page, "utf8"),
  )![1]!;
}
