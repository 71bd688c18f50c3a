import { Prng } from "../../../src/base/prng.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import type { Host } from "../rig/host.ts";
import { until, type Outcome } from "../rig/shell.ts";
import type { Cluster } from "../skein/cluster.ts";
import { Daemon } from "../skein/daemon.ts";
import { DIFFERENCES, followAdvice, type Oracle, type Run } from "./differences.ts";
import { TAGS, enabledServices, filesOf, randomProject } from "./project.ts";
import { Side } from "./side.ts";
import { STEPS, lineOf, moveTag, up, writeData, type Command, type Step } from "./steps.ts";

const STEP_COUNT = 15;
/** Every seed has data to lose, and deploys its last edits. */
const FIXED_STEPS: Readonly<Record<number, Step>> = { 1: up, 2: writeData, [STEP_COUNT]: up };
/** A surplus replica may still be stopping when a command returns. */
const SETTLE_MS = 20_000;

export interface Setup {
  readonly cluster: Cluster;
  /** Runs `docker compose`, and is not in the cluster. */
  readonly host: Host;
  readonly registry: string;
}

/** Returns the steps with their differences, or undefined if there are none. */
export async function runSeed(
  { cluster, host, registry }: Setup,
  seed: number,
): Promise<string | undefined> {
  const prng = new Prng(seed);
  const project = randomProject(prng, `seed${seed}`, registry);
  const nodes = cluster.daemons.map((daemon) => daemon.host);
  const skein = new Side(await ProjectFolder.create(cluster.daemon(1), project.name), nodes);
  const compose = new Side(await ProjectFolder.create(new Daemon(host), project.name), [host]);
  const oracle: Oracle = { project, side: compose, anonymous: new Map() };
  const sides = [skein, compose];
  const log = project.services.map((each) => JSON.stringify(each));
  log.push(`profile enabled: ${project.isProfileEnabled}`);
  for (const tag of TAGS) await moveTag(project, tag, 0);
  try {
    for (let number = 1; number <= STEP_COUNT; number++) {
      for (const side of sides) await side.markContainers();
      const service = prng.pick(enabledServices(project));
      const step = FIXED_STEPS[number] ?? prng.pick(STEPS);
      const action = await step({ prng, project, service, number, sides });
      log.push(`${number}. ${typeof action === "string" ? action : lineOf(action)}`);
      await skein.write(filesOf(project));
      const ran = typeof action === "string" ? undefined : await runBoth(action, skein, oracle);
      const state = await compare(sides);
      const differences = [...(ran?.differences ?? []), ...state];
      if (differences.length > 0) log.push(...differences, ran?.output ?? "");
      // Later steps would only repeat it.
      if (state.length > 0) break;
    }
    return log.some((line) => line.startsWith("DIFFERS")) ? log.join("\n") : undefined;
  } catch (error) {
    return [...log, String(error)].join("\n");
  } finally {
    await skein.folder.attempt(`skein down -p ${project.name}`);
    await compose.folder.attempt(`docker compose -p ${project.name} down --remove-orphans`);
  }
}

async function runBoth(
  command: Command,
  side: Side,
  oracle: Oracle,
): Promise<{ readonly differences: readonly string[]; readonly output: string }> {
  const before = await side.containers();
  const actual = await side.folder.attempt(`skein compose ${lineOf(command)}`);
  if (await followAdvice(actual, side)) {
    await until("the moved services run", async () => {
      const running = await side.containers().catch(() => []);
      return running.length === before.length;
    });
    await side.markContainers();
    return runBoth(command, side, oracle);
  }
  const run = Object.values(DIFFERENCES).reduceRight<Run>(
    (next, adapter) => (adapter ? (each) => adapter(each, next, oracle, actual) : next),
    async (each) => {
      await oracle.side.write(filesOf(each.files));
      return oracle.side.folder.attempt(`docker compose ${lineOf(each)}`);
    },
  );
  const expected = await run({ ...command, files: oracle.project });
  return {
    differences: [
      ...difference("exit status", actual.code, expected.code),
      ...(command.program ? difference("output", actual.stdout, expected.stdout) : []),
      ...(command.printsNames ? difference("names", namesIn(actual), namesIn(expected)) : []),
    ],
    output: `skein:\n${actual.stdout}${actual.stderr}docker compose:\n${expected.stderr}`,
  };
}

function namesIn({ stdout }: Outcome): string {
  return stdout.split("\n").filter(Boolean).sort().join();
}

async function compare(sides: readonly Side[]): Promise<readonly string[]> {
  let differences: readonly string[] = [];
  const read = async (): Promise<readonly string[]> => {
    const facts = await Promise.all(sides.map((side) => side.facts()));
    const keys = new Set(facts.flatMap((each) => [...each.keys()]));
    return [...keys].flatMap((key) => difference(key, facts[0]?.get(key), facts[1]?.get(key)));
  };
  await until(
    "both sides agree",
    // A container can end while it is read.
    async () =>
      (differences = await read().catch((error: unknown) => [String(error)])).length === 0,
    { withinMs: SETTLE_MS, everyMs: 1000 },
  ).catch(() => undefined);
  return differences;
}

function difference(subject: string, actual: unknown, expected: unknown): readonly string[] {
  if (actual === expected) return [];
  return [
    `DIFFERS ${subject}: skein ${JSON.stringify(actual)}, compose ${JSON.stringify(expected)}`,
  ];
}
