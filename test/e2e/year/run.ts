import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Prng } from "../../../src/base/prng.ts";
import type { HostsScene } from "../hosts/scene.ts";
import { until } from "../rig/shell.ts";
import { Chat } from "../sick/chat.ts";
import { CROWD } from "./busy.ts";
import { costsOf } from "./costs.ts";
import { install } from "./install.ts";
import { Laptop } from "./laptop.ts";
import { takeSurvey } from "./observe.ts";
import { Server } from "./server.ts";
import type { YearEvent } from "./step.ts";
import type { StepResult } from "./table.ts";
import { SHOPPING, Visitors } from "./visitors.ts";
import { Year } from "./year.ts";

export interface YearOptions {
  readonly seed: number;
  readonly events: readonly (readonly [name: string, event: YearEvent])[];
  /** Gets the commands' output, and each step's evidence and daemon logs. */
  readonly folder: string;
  /** Ten times the visitors, with a pool of connections, 1 GB of data, a background writer and previews. */
  readonly isBusy?: boolean;
  readonly signal?: AbortSignal;
}

export function newFolder(): string {
  return `build/year/${new Date().toISOString().replace(/\W|\d+Z/g, "")}`;
}

/** Installs a cluster on hosts from `rentHosts`, and yields the result of each event. */
export async function* runYear(
  scene: HostsScene,
  options: YearOptions,
): AsyncGenerator<StepResult> {
  const { seed, events, folder, isBusy = false, signal = new AbortController().signal } = options;
  await mkdir(folder, { recursive: true });
  const chat = new Chat();
  using _chat = { [Symbol.dispose]: () => chat.close() };
  const laptop = new Laptop(scene, join(folder, "transcript.log"));
  const shop = await install(scene, laptop, chat, isBusy);
  const servers = scene.systems.map((system) => new Server(scene.rig, system));
  const hosts = servers.map(({ name }) => name);
  const ca = await scene.sh("skein proxy cert root");
  using visitors = new Visitors(servers, ca, new Prng(seed), isBusy ? CROWD : SHOPPING);
  await until("the sites are served", () => visitors.areServed(hosts, 0), { withinMs: 180_000 });
  const production = { servers, laptop, shop, visitors, signal };
  const year = new Year(production, chat, await takeSurvey(production));
  const seeds = new Prng(seed);
  for (const [index, [name, event]] of events.entries()) {
    const path = join(folder, `${index + 1}-${name}`);
    const startMs = Date.now();
    laptop.note(`# Step ${index + 1}: ${name}`);
    const { evidence, findings } = await year
      .endure(event, new Prng(seeds.uint32()))
      .finally(() => saveLogs(servers, startMs, path));
    await writeFile(`${path}.json`, JSON.stringify(evidence));
    for (const { check, text } of findings) laptop.note(`# Failed ${check}: ${text}`);
    yield { event: name, costs: costsOf(evidence), findings };
  }
}

async function saveLogs(servers: readonly Server[], sinceMs: number, path: string): Promise<void> {
  const script = `journalctl -u skeind -u docker -o short-iso --since @${Math.floor(sinceMs / 1000)}`;
  const logs = await Promise.all(servers.map(({ system }) => system.attempt(script)));
  await writeFile(`${path}.log`, logs.map(({ stdout }) => stdout).join(""));
}
