/** `npm run bench -- idle [--parts plain,everything]` */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { compareEverything } from "./idle/everything.ts";
import { usageOf } from "./idle/usage.ts";
import { select } from "./select.ts";
import { upDocker, upSkein, type Contender } from "./swarm/contender.ts";

const PARTS = ["plain", "everything"] as const;
const OPTIONS = { rounds: { type: "string" }, parts: { type: "string" } } as const;
const SETTLE_MS = 20_000;
const MEASURE_MS = 30_000;

/** Measures the memory and CPU use of idle nodes: without tasks beside Docker, and with everything on. */
export async function benchIdle(rounds: number, print: (text: string) => void): Promise<unknown> {
  const { values } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const parts = select("--parts", PARTS, values.parts);
  return {
    bench: "idle",
    ...(parts.includes("plain") && {
      docker: await measure(upDocker, print),
      skein: await measure(upSkein, print),
    }),
    ...(parts.includes("everything") && { everything: await compareEverything(rounds, print) }),
  };
}

async function measure(
  up: () => Promise<Contender>,
  print: (text: string) => void,
): Promise<unknown> {
  const contender = await up();
  try {
    await sleep(SETTLE_MS);
    const [leader, manager, , , worker] = await Promise.all(
      contender.members.map(async (member) => usageOf(await member.pid(), MEASURE_MS)),
    );
    print(`${contender.name}: ${JSON.stringify({ leader, manager, worker })}`);
    return { leader, manager, worker };
  } finally {
    await contender.down();
  }
}
