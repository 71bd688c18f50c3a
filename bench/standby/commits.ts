import type { StandbyScene } from "../../test/e2e/standby/scene.ts";
import { exactMedian } from "../swarm/statistics.ts";
import {
  FIXED_RATE,
  baseCheckout,
  deployDatabase,
  inService,
  ratio,
  withPostgres,
  type Print,
} from "./scenes.ts";

/** An idle pool waits up to 10 s for its first round, so this includes at least two. */
const RUN_SECONDS = Number(process.env["RUN_SECONDS"] ?? 15);

type Database = readonly [name: string, scene: StandbyScene, settings: object];

/** Compares a standby with a plain volume, and with a standby of the base. */
export async function benchCommits(options: string, rounds: number, print: Print): Promise<object> {
  return withPostgres(await baseCheckout(), (base) =>
    withPostgres(".", (scene) => {
      const databases: readonly Database[] = [
        ["standby", scene, { standby: "auto" }],
        ["base", base, { standby: "auto" }],
        ["plain", scene, {}],
      ];
      return compare(databases, options, rounds, print);
    }),
  );
}

export function benchHistory(rounds: number, print: Print): Promise<object> {
  return withPostgres(".", (scene) => {
    const databases: readonly Database[] = [
      ["with", scene, { standby: "auto" }],
      ["without", scene, { standby: "auto", history: "off" }],
    ];
    return compare(databases, `--rate ${FIXED_RATE}`, rounds, print);
  });
}

/** Loads the databases in turn. `pairedRatio` relates the first one's median to the second's, round by round. */
async function compare(
  databases: readonly Database[],
  options: string,
  rounds: number,
  print: Print,
): Promise<object> {
  await Promise.all(databases.map(([name, scene, each]) => deployDatabase(scene, name, each)));
  const runs = new Map(databases.map(([name]) => [name, [] as (readonly number[])[]]));
  for (let round = 0; round < rounds; round++)
    for (const [name, scene, settings] of round % 2 === 0 ? databases : databases.toReversed()) {
      const run = await latenciesMs(scene, name, options);
      runs.get(name)!.push(run);
      print(`${name}: ${JSON.stringify(summary([run]))}`);
      // The last round must not slow down the next database.
      if ("standby" in settings) await scene.untilCopied(`${name}_data`);
    }
  const [first = [], second = []] = [...runs.values()].map((each) => each.map(exactMedian));
  return {
    ...Object.fromEntries([...runs].map(([name, each]) => [name, summary(each)])),
    pairedRatio: exactMedian(first.map((ms, at) => ratio(ms, second[at]!))),
  };
}

/** At a fixed rate, they include the time in pgbench's queue. */
async function latenciesMs(
  scene: StandbyScene,
  name: string,
  options: string,
): Promise<readonly number[]> {
  const load = `pgbench -n -c 4 -j 2 -T ${RUN_SECONDS} --log ${options} > /dev/null`;
  const script = `cd /tmp; rm -f pgbench_log.*; ${load} && cut -d' ' -f3 pgbench_log.*`;
  return (await inService(scene, `${name}_db`, script)).split("\n").map((us) => Number(us) / 1000);
}

function summary(runs: readonly (readonly number[])[]): object {
  const sorted = runs.flat().sort((left, right) => left - right);
  const at = (share: number): number => sorted[Math.ceil(share * sorted.length) - 1]!;
  const perSecond = Math.round(sorted.length / runs.length / RUN_SECONDS);
  return { perSecond, medianMs: at(0.5), p99Ms: at(0.99), maxMs: at(1) };
}
