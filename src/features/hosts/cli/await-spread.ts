import type { RebalancePlanJson, RebalanceStatusJson } from "../../../api/json/rebalance-json.ts";
import { OperationalError } from "../../../base/errors.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import { escapeControls } from "../../../cli/format/terminal-text.ts";
import { inBackground, poll } from "../../../cli/progress/poll.ts";
import { LABELS } from "../../../model/labels/table.ts";

const PATH = "/skein/rebalance";
const POLL_MS = 1_000;
/** Longer than the leader waits by default after a node has joined. */
const IDLE_MS = 45_000;
const LIMIT_MS = 600_000;

/** Follows automatic rebalancing. The hosts are added, so any failure is only a warning. */
export async function awaitSpread(context: CommandContext): Promise<void> {
  const problem = await followMoves(context).catch((error: unknown) => {
    if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
    return error.message;
  });
  if (problem === undefined) return;
  context.stderr.write(
    `WARNING: the replicas have not spread yet (${escapeControls(problem)}): see 'skein node rebalance --plan'\n`,
  );
}

async function followMoves(context: CommandContext): Promise<string | undefined> {
  const { client, clock, stdout } = context;
  const mode = LABELS.rebalance.read((await client.get<Swarm>("/swarm")).Spec.Labels);
  const names = (await client.get<Service[]>("/services")).flatMap(({ Spec }) =>
    (LABELS.rebalance.find(Spec.Labels) ?? mode) === "auto" ? (Spec.Name ?? []) : [],
  );
  if (names.length === 0) return undefined;
  const read = async () => {
    // In this order, a move that begins between the requests is in one of them.
    const planned = (await client.get<RebalancePlanJson>(`${PATH}/plan`)).Moves;
    const { Moves: moves } = await client.get<RebalanceStatusJson>(PATH);
    return { moves, isDue: planned.some(({ Name }) => names.includes(Name.replace(/\.\d+$/, ""))) };
  };
  const startMs = clock.monotonicMs();
  const seen = new Set<string>();
  let [activeMs, wasBusy, isAnnounced] = [startMs, false, false];
  let problem: string | undefined;
  const options = { intervalMs: POLL_MS, interrupted: inBackground("skein node rebalance --plan") };
  await poll(context, options, read, ({ moves, isDue }) => {
    const [moving, nowMs] = [moves.filter(({ State }) => State === "moving"), clock.monotonicMs()];
    const isBusy = isDue || moving.length > 0;
    // The plan omits a service until its move has ended, so one more poll follows.
    if (!isBusy && !wasBusy) return true;
    if (!isAnnounced) stdout.write("Waiting for the replicas to spread (--detach skips this)\n");
    [wasBusy, isAnnounced] = [isBusy, true];
    for (const { NewTaskID, Name, From, To } of moving) {
      if (!seen.has(NewTaskID))
        stdout.write(`${escapeControls(`${Name}: moving from ${From} to ${To}`)}\n`);
      seen.add(NewTaskID);
      activeMs = nowMs;
    }
    const failed = moves.find(({ State, NewTaskID }) => State === "failed" && seen.has(NewTaskID));
    if (failed) problem = `${failed.Name}: ${failed.Error}`;
    else if (nowMs > Math.min(activeMs + IDLE_MS, startMs + LIMIT_MS))
      problem = "the leader continues later";
    return problem !== undefined;
  });
  return problem;
}
