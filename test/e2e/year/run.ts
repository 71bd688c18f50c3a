import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Prng } from "../../../src/base/prng.ts";
import { until } from "../rig/shell.ts";
import { Chat } from "../sick/chat.ts";
import { costsOf } from "./costs.ts";
import { EVENTS } from "./events/list.ts";
import { install, rentHosts } from "./install.ts";
import { Laptop } from "./laptop.ts";
import { takeSurvey } from "./observe.ts";
import { Server } from "./server.ts";
import type { StepResult } from "./table.ts";
import { Visitors } from "./visitors.ts";
import { Year } from "./year.ts";

export interface YearOptions {
  readonly seed: number;
  readonly events: readonly string[];
  /** Gets the commands' output, and each step's evidence and daemon logs. */
  readonly folder: string;
  /** The laptop's Node.js. */
  readonly node: string;
  readonly signal: AbortSignal;
}

/** Installs a cluster, and yields the result of each event. */
export async function* runYear(options: YearOptions): AsyncGenerator<StepResult> {
  const { seed, events, folder, node, signal } = options;
  await mkdir(folder, { recursive: true });
  await using scene = await rentHosts(node);
  const chat = new Chat();
  using _chat = { [Symbol.dispose]: () => chat.close() };
  const laptop = new Laptop(scene, join(folder, "transcript.log"));
  const shop = await install(scene, laptop, chat);
  const servers = scene.systems.map((system) => new Server(scene.rig, system));
  const hosts = servers.map(({ name }) => name);
  using visitors = new Visitors(servers, await scene.sh("skein proxy cert root"), new Prng(seed));
  await until("the sites are served", () => visitors.areServed(hosts, 0), { withinMs: 180_000 });
  const production = { servers, laptop, shop, visitors, signal };
  const year = new Year(production, chat, await takeSurvey(production));
  const seeds = new Prng(seed);
  for (const [index, event] of events.entries()) {
    const path = join(folder, `${index + 1}-${event}`);
    const startMs = Date.now();
    laptop.note(`# Step ${index + 1}: ${event}`);
    const { evidence, findings } = await year
      .endure(EVENTS[event]!, new Prng(seeds.uint32()))
      .finally(() => saveLogs(servers, startMs, path));
    await writeFile(`${path}.json`, JSON.stringify(evidence));
    yield { event, costs: costsOf(evidence), findings };
  }
}

async function saveLogs(servers: readonly Server[], sinceMs: number, path: string): Promise<void> {
  const script = `journalctl -u skeind -u docker -o short-iso --since @${Math.floor(sinceMs / 1000)}`;
  const logs = await Promise.all(servers.map(({ system }) => system.attempt(script)));
  await writeFile(`${path}.log`, logs.map(({ stdout }) => stdout).join(""));
}
