import { counted } from "../../model/board/text.ts";
import { defineCommand, refuse, type CommandContext } from "../../cli/command.ts";
import { ExitError } from "../../cli/exit.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import { printPlan } from "../../cli/plan/print-plan.ts";
import { escapeForTerminal } from "../../cli/format/terminal-text.ts";
import { inBackground, poll } from "../../cli/progress/poll.ts";
import type {
  MoveJson,
  RebalancePlanJson,
  RebalanceStatusJson,
} from "../../api/json/rebalance-json.ts";

const PATH = "/skein/rebalance";
const POLL_MS = 500;
/** Covers a leader election. */
const MAX_OUTAGE_MS = 30_000;

export const rebalance = defineCommand({
  name: "rebalance",
  usage: "[OPTIONS]",
  summary: "Move tasks to emptier nodes, after a node has joined or returned",
  details:
    "Moves a few tasks at a time. Each old task stops only after its new one is healthy. Tasks " +
    "with a volume, a host port or no second replica stay, unless their service allows the move " +
    "with --rebalance-allow. Exits with 1 if a move failed.",
  examples: [
    ["skein node rebalance --plan", "List the moves, and why other tasks stay"],
    ["skein node rebalance", "Move the tasks and follow the progress"],
  ],
  seeAlso: ["skein swarm update --rebalance auto   rebalance whenever a node joins or returns"],
  arity: { least: 0, most: 0 },
  flags: {
    plan: switchFlag("plan", "Only list the moves; exit with 2 if there are any"),
    detach: switchFlag("detach", "Exit at once instead of following the moves", { short: "d" }),
    stop: switchFlag("stop", "Start no further moves for an earlier 'skein node rebalance'"),
  },
  run: async (context, { plan = false, detach = false, stop = false }) => {
    const { client } = context;
    if (plan && stop) refuse("--plan and --stop cannot be combined");
    if (plan) {
      const { Moves: moves, Notes: notes } = await client.get<RebalancePlanJson>(`${PATH}/plan`);
      const tasks = moves.map(({ Name: name, From: from, To: to }) => ({
        name,
        action: "move" as const,
        from,
        to,
        reason: "",
      }));
      printPlan(context, { objects: [], tasks, notes });
      return;
    }
    await client.post(stop ? `${PATH}/stop` : PATH, undefined);
    if (!detach && !stop) await follow(context);
  },
});

async function follow(context: CommandContext): Promise<void> {
  const { client, program, stdout } = context;
  const printed = new Set<string>();
  const print = (line: string, key = ""): void => {
    if (line !== "" && !printed.has(key + line))
      stdout.write(`${escapeForTerminal(stdout, line)}\n`);
    printed.add(key + line);
  };
  const interrupted = inBackground(`${program} node rebalance --stop`, "end it");
  const options = { intervalMs: POLL_MS, maxOutageMs: MAX_OUTAGE_MS, interrupted };
  const read = () => client.get<RebalanceStatusJson>(PATH);
  const status = await poll(context, options, read, ({ Moves, Wait, Requested }) => {
    for (const move of Moves) print(lineOf(move), move.NewTaskID);
    print(Wait);
    return !Requested;
  });
  for (const note of status.Notes) print(note);
  print(status.Moved === 0 ? "No task was moved." : `Moved ${counted(status.Moved, "task")}.`);
  if (status.Failed === 0) return;
  throw new ExitError(`${counted(status.Failed, "move")} failed. The old tasks keep running`);
}

function lineOf({ Name, From, To, Reason, State, Error: error }: MoveJson): string {
  if (State === "moving") return `${Name}: moving from ${From} to ${To}, because ${Reason}`;
  return State === "moved" ? `${Name}: runs on ${To}` : `${Name}: not moved, because ${error}`;
}
