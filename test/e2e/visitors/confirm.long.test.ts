// Load: busy
import { setTimeout as sleep } from "node:timers/promises";
import { Prng } from "../../../src/base/prng.ts";
import { commitSeed } from "../../random-runs/first-seed.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import { isServed, secondsText } from "../year/costs.ts";
import { scheduleOf } from "../year/events/list.ts";
import { SITES, uploadOf, type Visit } from "../year/evidence.ts";
import type { Server } from "../year/server.ts";
import type { Visitors } from "../year/visitors.ts";
import { VisitedScene } from "./scene.ts";

const rigTest = await rigTests();
const FAULTS = Number(process.env["FAULTS"] ?? 30);
const SEED = commitSeed();
/** Some faults end before the leader gives up on a standby, and some after. */
const MAX_BRIEF_MS = 18_000;

type Fault = (
  victim: Server,
  peers: readonly Server[],
  during: () => Promise<void>,
) => Promise<void>;

const KINDS: Readonly<Record<string, Fault>> = {
  "power cut": (victim, _, during) => victim.cutPower(during),
  pause: (victim, _, during) => victim.pause(during),
  // Its proxy still takes orders.
  "network cut": (victim, peers, during) => victim.separate(peers, during),
};
const CASES = Object.keys(KINDS).flatMap((kind) =>
  ["home", "standby", "leader"].map((role) => `${kind} of the ${role}`),
);

interface Ledgers {
  readonly rows: Readonly<Record<string, readonly number[]>>;
  readonly files: Readonly<Record<string, string>>;
}

rigTest(
  `confirm: ${FAULTS} power cuts, pauses and network cuts lose no confirmed order or upload`,
  async (t) => {
    t.timeout(3_600_000);
    console.log(`SEED=${SEED}`);
    await using scene = await VisitedScene.up();
    await scene.deploy("ledgers", ["python-sql", "postgres", "mariadb"]);
    await scene.untilAnswered({ host: SITES.uploads, path: "/prepare", body: "" }, /^1$/);
    using visitors = scene.invite(SEED);
    const prng = new Prng(SEED);
    await scene.explain(visitors, async () => {
      const schedule = scheduleOf(SEED, CASES, FAULTS);
      await recover(scene, visitors);
      for (const [index, name] of schedule.entries()) {
        await sleep(1000 + prng.below(2000));
        const startMs = Date.now();
        // Each case begins with a fault that lasts until the failover, if it hits the home.
        const isLasting = Math.floor(index / CASES.length) % 2 === 0;
        const outcome = await inflict(scene, name, isLasting, 1000 + prng.below(MAX_BRIEF_MS));
        await recover(scene, visitors);
        // A reply from before the fault can still be on its way.
        if (index === FAULTS - 1) await visitors.finish(new Set());

        const orders = visitors.visits.filter((visit) => visit.isOrder && isServed(visit));
        const flaws = flawsOf(await readLedgers(visitors), orders);
        console.log(
          `${index + 1}: ${name} (${outcome}), ${secondsText(Date.now() - startMs)}, ${orders.length} confirmed`,
        );
        t.deepEqual(flaws, [], `after fault ${index + 1}`);
      }
      return t.passed;
    });
  },
);

/** Describes what happened. */
async function inflict(
  scene: VisitedScene,
  name: string,
  isLasting: boolean,
  briefMs: number,
): Promise<string> {
  const [kind = "", role] = name.split(" of the ");
  const { home, standby } = await scene.roles();
  const victim = role === "leader" ? await scene.leader() : role === "home" ? home : standby;
  const hasLeft = async (): Promise<boolean> => (await scene.roles()).home !== home;
  const awaitsFailover = isLasting && victim === home;
  const during = (): Promise<void> =>
    awaitsFailover ? until(`the data has left ${home.name}`, hasLeft, PATIENCE) : sleep(briefMs);
  await scene.without(victim, () => KINDS[kind]!(victim, scene.living, during));
  return `${victim.name} ${awaitsFailover ? "until the failover" : `for ${secondsText(briefMs)}`}`;
}

async function recover(scene: VisitedScene, visitors: Visitors): Promise<void> {
  await Promise.all([scene.untilServed(visitors), scene.untilCopied()]);
}

async function readLedgers(visitors: Visitors): Promise<Ledgers> {
  let ledgers: Ledgers | undefined;
  const isRead = async (): Promise<boolean> =>
    (ledgers = await visitors.readStock<Ledgers>().catch(() => undefined)) !== undefined;
  await until("the ledgers are read", isRead, PATIENCE);
  return ledgers!;
}

/** Only `uploads` has SQLite and files. */
function flawsOf({ rows, files }: Ledgers, orders: readonly Visit[]): readonly string[] {
  const uploads = orders.filter(({ site }) => site === SITES.uploads);
  const lacks = (store: string, { id, host, endMs }: Visit): string =>
    `${store} lacks ${id}, which ${host} confirmed at ${new Date(endMs).toISOString()}`;
  const wanted = { postgres: orders, mariadb: orders, sqlite: uploads };
  return [
    ...Object.entries(wanted).flatMap(([name, confirmed]) => {
      const ids = rows[name]!;
      return [
        ...confirmed.filter(({ id }) => !ids.includes(id)).map((order) => lacks(name, order)),
        ...ids.filter((id, at) => ids.indexOf(id) !== at).map((id) => `${name} has ${id} twice`),
      ];
    }),
    ...uploads
      .filter(({ id }) => files[id] !== uploadOf(id))
      .map((order) => lacks("/files", order)),
  ];
}
