import { select } from "./select.ts";
import { benchCommits, benchHistory } from "./standby/commits.ts";
import { benchLag, benchMove } from "./standby/lag.ts";
import { FIXED_RATE, type Print } from "./standby/scenes.ts";
import { benchIdleProjects, benchSmallVolumes } from "./standby/space.ts";
import { benchUndo } from "./standby/undo.ts";
import { benchJournal } from "./standby/journal.ts";
import { benchCompression } from "./standby/compression.ts";
import { benchConfirm } from "./standby/confirm.ts";

const PARTS: Readonly<Record<string, (rounds: number, print: Print) => Promise<object>>> = {
  idle: benchIdleProjects,
  small: benchSmallVolumes,
  commits: (rounds, print) => benchCommits(`--rate ${FIXED_RATE}`, rounds, print),
  top: (rounds, print) => benchCommits("", rounds, print),
  history: benchHistory,
  journal: benchJournal,
  confirm: benchConfirm,
  compression: benchCompression,
  lag: benchLag,
  move: benchMove,
  undo: benchUndo,
};

/**
 * Measures what standbys cost. `--parts idle,commits` selects some rows. The first four also run with
 * the last release, or with the built checkout in BASE.
 */
export async function benchStandby(rounds: number, print: Print): Promise<unknown> {
  const { argv } = process;
  const list = argv.includes("--parts") ? argv[argv.indexOf("--parts") + 1] : undefined;
  const results: Record<string, object> = {};
  for (const name of select("--parts", Object.keys(PARTS), list)) {
    results[name] = await PARTS[name]!(rounds, print);
    print(`${name}: ${JSON.stringify(results[name])}`);
  }
  return results;
}
