import { spawn } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import axe from "axe-core";
import { chromium, type Browser, type Page } from "playwright-core";
import type { Host } from "../rig/host.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";

export const DESKTOP = { width: 1400, height: 900 };
export const PHONE = { width: 390, height: 844 };

const CHROMIUM = "/usr/bin/chromium";

/** Starts Debian's Chromium, installing it if necessary. It can resolve no host name. */
export function launchBrowser(): Promise<Browser> {
  return launch(CHROMIUM, ["127.0.0.1"]);
}

/** Starts it on a rig's host, where it looks up only `names`, with that host's resolver. */
export async function launchBrowserOn(host: Host, names: readonly string[]): Promise<Browser> {
  const path = join(host.directory, "chromium");
  const words = (await host.inside([CHROMIUM])).map((word) => `'${word}'`);
  await writeFile(path, `#!/bin/sh\nexec ${words.join(" ")} "$@"\n`, { mode: 0o755 });
  return launch(path, names);
}

async function launch(executablePath: string, names: readonly string[]): Promise<Browser> {
  if (!(await onPath("chromium"))) await installPackages(["chromium"]);
  const rules = ["MAP * ~NOTFOUND", ...names.map((name) => `EXCLUDE ${name}`)];
  const args = ["--disable-gpu", `--host-resolver-rules=${rules.join(", ")}`];
  return chromium.launch({ executablePath, args });
}

/** Runs `skein board` against a daemon's socket. */
export async function runTunnel(socket: string): Promise<Disposable & { readonly url: string }> {
  const child = spawn(process.execPath, [
    resolve("build/bin/skein.js"),
    "-H",
    `unix://${socket}`,
    "board",
  ]);
  let errors = "";
  child.stderr.on("data", (text: Buffer) => (errors += text.toString()));
  for await (const url of createInterface(child.stdout))
    return { url, [Symbol.dispose]: () => void child.kill() };
  throw new Error(`skein board ended: ${errors}`);
}

/** Goes to a service or node with the keyboard. */
export async function find(page: Page, name: string): Promise<void> {
  await page.keyboard.press("/");
  await page.keyboard.insertText(name);
  await page.keyboard.press("Enter");
  await page.locator(".path span", { hasText: name }).waitFor();
}

/** Returns the serious and critical findings of axe-core. */
export async function accessibilityFindings(page: Page): Promise<readonly string[]> {
  if (!(await page.evaluate<boolean>('"axe" in window'))) await page.evaluate(axe.source);
  const violations = await page.evaluate<axe.Result[]>(
    'axe.run({ resultTypes: ["violations"], preload: false }).then((all) => all.violations)',
  );
  return violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}
