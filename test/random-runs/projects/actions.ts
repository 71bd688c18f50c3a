import type { Prng } from "../../../src/base/prng.ts";
import { chance } from "../../support/random.ts";
import { CACHES, type Checkout } from "./checkout.ts";
import type { CommandRecord } from "./laptop.ts";
import type { Project, Scene } from "./scene.ts";
import { TRIAL_LIMIT_MS } from "./trial-invariants.ts";

export const UP = "up --yes --remove-orphans";
const UNDO = "rollback --data --yes";
/** After the other releases of a site, the next step begins during the trial. */
const AWAITED_SHARE = 0.75;
/** An excused trial may stay open. */
const AWAIT_MS = TRIAL_LIMIT_MS + 10_000;

const DEFECTS = {
  backendCrashes: { api: "crashes late" },
  backendBreaksPage: { api: "answers 500" },
  siteCrashes: { web: "crashes late" },
  siteBreaks: { web: "answers 500" },
} as const;

export interface Turn {
  readonly scene: Scene;
  readonly project: Project;
  readonly prng: Prng;
  /** Runs a command on the project's main branch with these changes. A fault or a kill may hit it. */
  readonly skein: (line: string, changes?: Partial<Checkout>) => Promise<CommandRecord>;
}

export interface Action {
  /** Also a value for `--omit`. */
  readonly name: string;
  readonly weight: number;
  readonly applies?: (project: Project) => boolean;
  /** Returns the command whose outcome is counted. */
  readonly run: (turn: Turn) => Promise<CommandRecord>;
}

export const ACTIONS: readonly Action[] = [
  { name: "release", weight: 3, run: (turn) => release(turn) },
  { name: "oldBranch", weight: 1, run: ({ skein }) => skein(UP, { version: 0, hasLine: false }) },
  { name: "readReplica", weight: 1, run: (turn) => release(turn, { hasReplica: true }) },
  {
    name: "undoneMigration",
    weight: 2,
    async run(turn) {
      await release(turn, { migrationFails: true });
      return turn.skein(UNDO);
    },
  },
  { name: "rollback", weight: 1, run: ({ skein }) => skein("rollback --yes") },
  { name: "rollbackData", weight: 2, run: ({ skein }) => skein(UNDO) },
  {
    name: "restore",
    weight: 2,
    run: (turn) =>
      turn.skein(`volume restore ${volumeOf(turn)} --yes --at ${turn.prng.pick([1, 5, 30])}s`),
  },
  {
    name: "move",
    weight: 2,
    run: (turn) =>
      turn.skein(`volume move ${volumeOf(turn)} ${turn.prng.pick(["", hostOf(turn)])}`.trim()),
  },
  {
    name: "join",
    weight: 2,
    applies: ({ apartMs }) => apartMs === Infinity,
    run(turn) {
      const home = turn.project.ledgers[0]?.writers[0]?.machine.name ?? hostOf(turn);
      return turn.skein(
        `volume move --join ${volumeOf(turn, turn.project.ledgers.slice(1))} ${home}`,
      );
    },
  },
  {
    name: "drain",
    weight: 1,
    async run(turn) {
      const host = hostOf(turn);
      const drain = await turn.skein(`node drain ${host}`);
      await turn.skein(`node update --availability active ${host}`);
      return drain;
    },
  },
  { name: "down", weight: 0.7, run: ({ skein }) => skein("down") },
  {
    name: "secondProject",
    weight: 0.7,
    run: ({ scene, skein }) => skein(UP, scene.project("blog").main),
  },
  ...Object.entries(DEFECTS).map(([name, defects]) => siteAction(name, () => ({ defects }))),
  siteAction("goodSite", () => ({})),
  siteAction("orphan", ({ project, prng }) => {
    const cache = CACHES.find((each) => each !== project.main.cache);
    if (chance(prng, 0.5)) return { cache, defects: prng.pick(Object.values(DEFECTS)) };
    project.main = { ...project.main, cache };
    return {};
  }),
];

/** Releases new versions of `web`, `api` and `migrate`, with these further changes. */
function siteAction(name: string, changesOf: (turn: Turn) => Partial<Checkout>): Action {
  return {
    name,
    weight: 2,
    applies: ({ main }) => main.cache !== undefined,
    async run(turn) {
      const { scene, project, prng } = turn;
      const { sim } = scene.cluster;
      const command = await release(turn, changesOf(turn));
      const endMs = sim.nowMs + (chance(prng, AWAITED_SHARE) ? AWAIT_MS : 0);
      while (sim.nowMs < endMs && scene.trials.openOf(project.main.project))
        await sim.advance(1000);
      return command;
    },
  };
}

function release({ project, skein }: Turn, changes?: Partial<Checkout>): Promise<CommandRecord> {
  project.main = { ...project.main, version: project.main.version + 1 };
  return skein(UP, changes);
}

function volumeOf({ project, prng }: Turn, ledgers = project.ledgers): string {
  const [writer] = prng.pick(ledgers).writers;
  return writer?.isPath === false ? writer.source : `${project.main.project}_db`;
}

function hostOf({ scene, prng }: Turn): string {
  return prng.pick(scene.cluster.machines).name;
}
