import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TallyFile } from "../src/features/proxy/node/tally-file.ts";
import { processCounters } from "../src/worker/usage/counters.ts";
import { caddyProgram } from "../test/e2e/proxy/caddy-image.ts";
import { LocalCaddy } from "../test/e2e/proxy/local-caddy.ts";
import { installPackages, onPath } from "../test/e2e/rig/prerequisites.ts";
import { run } from "../test/e2e/rig/shell.ts";
import { PROTOCOLS } from "./proxy.ts";
import { exactMedian } from "./swarm/statistics.ts";

const REQUESTS = 8000;

/** Compares the proxy's request rate with and without its tally, in pairs. Reading the tally is included. */
export async function benchProxyCounting(
  rounds: number,
  print: (text: string) => void,
): Promise<unknown> {
  if (!(await onPath("h2load"))) await installPackages(["nghttp2-client"]);
  const directory = await mkdtemp(join(tmpdir(), "counting-"));
  await using _ = { [Symbol.asyncDispose]: () => rm(directory, { recursive: true }) };
  using plain = new LocalCaddy();
  using counting = new LocalCaddy();
  const path = (counting.tallyPath = join(directory, "tally.log"));
  const program = await caddyProgram("current", directory);
  for (const each of [plain, counting]) await each.start(program, directory);
  const file = new TallyFile(0);
  const results: Record<string, number> = {};
  let counted = 0;
  for (const [protocol, options] of Object.entries(PROTOCOLS)) {
    const ratios: number[] = [];
    // Round 0 warms up.
    for (let round = 0; round <= rounds; round++) {
      const rates = new Map<LocalCaddy, number>();
      for (const each of round % 2 === 0 ? [plain, counting] : [counting, plain]) {
        const startMs = performance.now();
        await load(each, options);
        for (const { requests } of await file.read(path)) counted += requests;
        rates.set(each, Math.round((1000 * REQUESTS) / (performance.now() - startMs)));
      }
      if (round > 0) ratios.push(rates.get(counting)! / rates.get(plain)!);
      print(`${protocol}, round ${round}: ${rates.get(counting)}/s, without ${rates.get(plain)}/s`);
    }
    results[protocol] = Number(exactMedian(ratios).toFixed(2));
  }
  await file.close();
  const cpuMsOf = async ({ pid }: LocalCaddy) => (await processCounters(pid))?.cpuMs;
  const cpuMs = { counting: await cpuMsOf(counting), without: await cpuMsOf(plain) };
  return { ratios: results, cpuMs, sent: 2 * (rounds + 1) * REQUESTS, counted };
}

async function load(
  { target: { address, port, host } }: LocalCaddy,
  options: string,
): Promise<void> {
  const output = await run([
    ...["h2load", ...options.split(" "), `--requests=${REQUESTS}`],
    ...[`--connect-to=${address}:${port}`, `https://${host}/`],
  ]);
  if (!output.includes(`status codes: ${REQUESTS} 2xx`)) throw new Error(output);
}
