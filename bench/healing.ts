/** `npm run bench -- healing [--events NAME,...] [--local-first]` */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { NODE_VERSION } from "../tools/release/node-binary.ts";
import { cachedNode } from "../tools/test/cached-node.ts";
import { CONFIRM_EVENT, timeConfirmedForms } from "./healing/confirmed-forms.ts";
import { EVENTS, type HealingEvent, type Phase } from "./healing/events.ts";
import { DATABASE_EVENTS, compareFailovers } from "./healing/failovers.ts";
import { REPLICA_EVENT, compareLostReplicas } from "./healing/lost-replica.ts";
import { Site } from "./healing/site.ts";
import { rowText, tableText, type Row } from "./healing/table.ts";
import { Visitor } from "./healing/visitor.ts";
import { select } from "./select.ts";
import { upDocker, upSkein, withClusters, type Contender } from "./swarm/contender.ts";

const POLL_MS = 250;
const FIRST_VISIT_MS = 60_000;

/**
 * Measures the seconds for which a visitor misses each part of a site while hosts fail. Each event
 * gets two new clusters, and hits Skein's and Docker's at the same time.
 */
export async function benchHealing(print: (text: string) => void): Promise<unknown> {
  const { values } = parseArgs({
    options: { events: { type: "string" }, "local-first": { type: "boolean", default: false } },
    allowPositionals: true,
  });
  const names = select(
    "--events",
    [...EVENTS.map(({ name }) => name), ...DATABASE_EVENTS, CONFIRM_EVENT, REPLICA_EVENT],
    values.events,
  );
  const node = process.env["TEST_NODE"] ?? cachedNode(NODE_VERSION);
  const rows: Row[] = [];
  const failures: string[] = [];
  for (const event of EVENTS.filter(({ name }) => names.includes(name))) {
    const { hosts, managers, hasOwnDisks = false } = event;
    const size = { hosts, managers, hasOwnDisks, spares: 1 };
    const onRow = (row: Row): void => {
      rows.push(row);
      print(rowText(row));
    };
    print(`${event.name}: starting both clusters, after ${Math.round(process.uptime())} s`);
    await withClusters([upSkein([], { ...size, node }), upDocker(size)], (clusters) =>
      runEvent(event, clusters, values["local-first"], onRow),
    ).catch((error: unknown) => {
      failures.push(event.name);
      print(`${event.name} failed: ${String(error)}`);
    });
  }
  if (rows.length > 0) print(`\n${tableText(rows)}\n`);
  if (failures.length > 0) print(`Incomplete. Repeat with --events ${failures.join()}`);
  const database = [...(await compareFailovers(names, node, print))];
  if (names.includes(CONFIRM_EVENT)) database.push(await timeConfirmedForms(node));
  const replica = names.includes(REPLICA_EVENT) ? await compareLostReplicas(node) : undefined;
  return {
    bench: "healing",
    seconds: Math.round(process.uptime()),
    rows,
    database,
    replica,
    failures,
  };
}

async function runEvent(
  { layout, phases }: HealingEvent,
  clusters: readonly Contender[],
  isLocalFirst: boolean,
  onRow: (row: Row) => void,
): Promise<void> {
  const sites = await Promise.all(
    clusters.map((cluster) => Site.deploy(cluster, layout, isLocalFirst)),
  );
  const visitors = sites.map((site) => new Visitor(site));
  try {
    if (!(await untilServed(visitors, performance.now(), FIRST_VISIT_MS)))
      throw new Error(`a site never worked: ${visitors.map((each) => each.describe()).join("; ")}`);
    await Promise.all(sites.map((site) => site.release(layout)));
    for (const phase of phases) {
      const [fromMs, toMs] = await runPhase(phase, sites, visitors);
      const { title } = phase;
      if (title === undefined) continue;
      // Waits for the last answers, which the next fault would cut off.
      const [skein, docker] = await Promise.all(visitors.map((each) => each.result(fromMs, toMs)));
      const seconds = Math.round((toMs - fromMs) / 1000);
      if (skein && docker) onRow({ title, seconds, skein, docker });
    }
  } finally {
    for (const visitor of visitors) visitor.stop();
  }
}

/** Returns its start and end, which are the same for both sides. */
async function runPhase(
  { act, seconds, endsWhenServed = false }: Phase,
  sites: readonly Site[],
  visitors: readonly Visitor[],
): Promise<readonly [number, number]> {
  const fromMs = performance.now();
  const waiting = endsWhenServed
    ? untilServed(visitors, fromMs, seconds * 1000)
    : sleep(seconds * 1000);
  await Promise.all([waiting, ...sites.map(act)]);
  return [fromMs, performance.now()];
}

async function untilServed(
  visitors: readonly Visitor[],
  fromMs: number,
  limitMs: number,
): Promise<boolean> {
  while (performance.now() - fromMs < limitMs) {
    if (visitors.every((visitor) => visitor.isServedSince(fromMs))) return true;
    await sleep(POLL_MS);
  }
  return false;
}
