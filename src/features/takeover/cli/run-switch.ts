import process from "node:process";
import { errorCodeOf, messageOf, reasonOf, type Reason } from "../../../base/errors.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { retry } from "../../../system/async/retry.ts";
import { checkSocket, returnSocket, takeSocket } from "../../../worker/socket/socket-move.ts";
import { restartSocketUsers } from "../../../worker/socket/socket-users.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import type { Swarm, SwarmSpec } from "../../../cli/engine-api/swarm.ts";
import { confirm } from "../../../cli/prompts/confirm.ts";
import { updateSwarm } from "../../../cli/client/update-swarm.ts";
import type { SwarmHost } from "../../hosts/cli/logins.ts";
import type { StepJson } from "../json/switch-json.ts";

export type Goal = "trial" | "skein" | "docker" | "undo";

export interface SwitchPlan {
  readonly Lines: readonly string[];
  readonly IsAllowed: boolean;
  /** In the order of their switches. */
  readonly Hosts: readonly SwarmHost[];
}

interface SwitchOptions {
  readonly plan?: boolean | undefined;
  readonly pilotPort?: number | undefined;
  readonly keepSocket?: boolean | undefined;
}

const POLL_MS = 200;
const RETRY_MS = 1000;
/** Longest time without progress. It covers several of Docker's elections. */
const STALL_MS = 90_000;
/** Tasks have grace periods, pulls and health checks. */
const TASKS_MS = 600_000;
const HEARTBEAT_NS = 1e9;
const TEMPORARY = new Set<Reason | undefined>(["unreachable", "noLeader", "notLeader"]);

/** Waits for a manager's restart or an election, which may have interrupted an earlier run. */
export async function fetchPlan(
  { client, clock, stderr, interrupt: signal }: CommandContext,
  goal: Goal,
  { hosts, pilotPort, plan }: SwitchOptions & { readonly hosts: "all" | "own" },
): Promise<SwitchPlan> {
  const query = { goal, pilotPort, all: hosts === "all", preview: plan };
  await client.version(); // Fails at once if this host's skeind does not run.
  const deadlineMs = clock.monotonicMs() + STALL_MS;
  let lastText = "";
  const backoff = (error: unknown): number | undefined => {
    if (!TEMPORARY.has(reasonOf(error)) || clock.monotonicMs() >= deadlineMs) return undefined;
    const text = retryText(error);
    if (text !== lastText) stderr.write(`${text}\n`);
    lastText = text;
    return RETRY_MS;
  };
  return retry({ clock, signal, backoff }, () =>
    client.post<SwitchPlan>("/swarm/switch/plan", undefined, { query }),
  );
}

/** Prints the plan. Fails if it has a refusal. */
export function showPlan({ stdout }: CommandContext, plan: SwitchPlan): void {
  stdout.write(`${plan.Lines.join("\n")}\n`);
  if (!plan.IsAllowed) refuse("the plan has refusals, so nothing was changed");
}

/** Prints the plan, and fails unless it is allowed and the operator agrees. */
export async function approve(
  context: CommandContext,
  plan: SwitchPlan,
  { yes = false }: { readonly yes?: boolean | undefined },
): Promise<void> {
  showPlan(context, plan);
  const answer = yes || (await confirm(context, "Continue?"));
  if (answer === undefined) refuse("nothing was changed: without a terminal, confirm with --yes");
  if (!answer) refuse("nothing was changed");
}

/** Has the daemon take one step after another. Returns the number of nodes that Docker still runs. */
export async function runSwitch(
  context: CommandContext,
  goal: Goal,
  { pilotPort, keepSocket = false }: SwitchOptions,
): Promise<number> {
  const { client, clock, interrupt } = context;
  const movesSocket = !keepSocket && goal !== "trial";
  if (movesSocket && !client.host.startsWith("unix://"))
    refuse(`cannot change the socket of ${client.host}: run this command on that host`);
  outliveTerminal();
  const progress = new Progress(context);
  let [socketPending, unlockKey] = [movesSocket, ""];
  let failures: readonly string[] = [];
  for (;;) {
    const query = { goal, pilotPort, socketPending };
    const headers = { "X-Skein-Unlock-Key": unlockKey };
    const step = await client
      .post<StepJson>("/swarm/switch/step", undefined, { query, headers })
      .catch((error: unknown) => retryAfter(context, error));
    if (step.Kind === "refuse") refuse(step.Text);
    progress.note(step);
    if (step.Name === "unlock") unlockKey = await askForKey(context, unlockKey);
    if (step.Name === "moveSocket") {
      unlockKey = step.UnlockKey ?? "";
      await (goal === "skein" ? takeSocket : returnSocket)(socketDeps(context, step));
      socketPending = false;
    }
    if (movesSocket && (step.Name === "reconnect" || step.Kind === "done")) {
      const deps = socketDeps(context, step);
      if ((await checkSocket(deps)).kind !== "stays") await restartSocketUsers(deps);
    }
    if (step.Name === "finish") failures = step.Notes ?? [];
    if (step.Kind === "done" && failures.length > 0) refuse(failureText(failures));
    if (step.Kind === "done") return step.EngineCount ?? 0;
    if (step.Kind === "wait") await clock.sleep(POLL_MS, interrupt);
  }
}

/** The same cause would stop these services on the next host too. */
function failureText(failures: readonly string[]): string {
  return [
    "this host has switched, but some of its tasks are not back:",
    ...failures.map((line) => `  ${line}`),
    "Their restart policy applies now. Check 'docker service ps SERVICE' before you switch another host",
  ].join("\n");
}

/** A dropped SSH connection must not leave the host held, with its tasks down. */
function outliveTerminal(): void {
  const ignore = (): void => undefined;
  process.removeAllListeners("SIGHUP").on("SIGHUP", ignore);
  for (const stream of [process.stdout, process.stderr])
    stream.removeAllListeners("error").on("error", ignore);
}

function socketDeps({ stdout, interrupt }: CommandContext, { EngineSocket }: StepJson) {
  const report = (line: string): void => stdout.write(`${line}\n`);
  return { dockerSocket: EngineSocket, report, signal: interrupt };
}

/** A step may fail while skeind restarts or the leader changes, so a failure counts as a wait. */
async function retryAfter({ clock, interrupt }: CommandContext, error: unknown): Promise<StepJson> {
  if (interrupt.aborted || errorCodeOf(error) === "invalidArgument") throw error;
  await clock.sleep(RETRY_MS, interrupt);
  return { Kind: "wait", Name: "retry", Text: retryText(error), EngineSocket: "" };
}

function retryText(error: unknown): string {
  return `Trying again after: ${messageOf(error)}`;
}

async function askForKey(context: CommandContext, rejected: string): Promise<string> {
  if (rejected !== "") refuse("that is not the swarm's unlock key");
  const key = await context.readSecret("Unlock key: ");
  return key === "" ? refuse("no unlock key was given: type it, or pass it on stdin") : key;
}

/** Prints each new step, and ends a run that has stalled. */
class Progress {
  readonly #context: CommandContext;
  readonly #seen = new Set<string>();
  #lastText = "";
  #sinceMs: number;

  constructor(context: CommandContext) {
    this.#context = context;
    this.#sinceMs = context.clock.monotonicMs();
  }

  note({ Name, Text, Notes = [], Advice }: StepJson): void {
    const { clock, stdout, program } = this.#context;
    if (Text !== this.#lastText && Text !== "") stdout.write(`${[Text, ...Notes].join("\n")}\n`);
    // Steps that only alternate are no progress.
    const key = Name === "retry" ? Name : Text;
    const isTaskWait = Name === "stopped" || Name === "running";
    const followsTaskWait = this.#seen.delete("tasks") && !isTaskWait;
    if (!this.#seen.has(key) || followsTaskWait) this.#sinceMs = clock.monotonicMs();
    this.#seen.add(key);
    if (isTaskWait) this.#seen.add("tasks");
    this.#lastText = Text;
    if (clock.monotonicMs() - this.#sinceMs < (isTaskWait ? TASKS_MS : STALL_MS)) return;
    refuse(
      `stopped without progress. ${[Text, Advice ?? []].flat().join(". ")}.\n` +
        `Run the command again to continue, or '${program} handback' to return this host to Docker`,
    );
  }
}

interface Offer {
  readonly text: string;
  /** For `swarm update`. */
  readonly flag: string;
  readonly isChosen: (spec: SwarmSpec) => boolean;
  readonly change: (spec: SwarmSpec) => SwarmSpec;
}

const OFFERS: readonly Offer[] = [
  {
    text: "With volume homes, a task waits for the host with its data instead of starting on an empty volume.",
    flag: "--volumes home",
    isChosen: ({ Labels }) => LABELS.volumes.isSet(Labels),
    change: (spec) => ({ ...spec, Labels: { ...spec.Labels, [LABELS.volumes.key]: "home" } }),
  },
  {
    text: "With Skein's heartbeat of 1 s, a failed host is noticed sooner.",
    flag: "--dispatcher-heartbeat 1s",
    isChosen: ({ Dispatcher }) => (Dispatcher?.HeartbeatPeriod ?? 0) <= HEARTBEAT_NS,
    change: (spec) => ({ ...spec, Dispatcher: { HeartbeatPeriod: HEARTBEAT_NS } }),
  },
];

/** Docker's settings stay unless the operator agrees to Skein's. Only a manager can change them. */
export async function offerDefaults(
  context: CommandContext,
  { yes = false }: { readonly yes?: boolean | undefined },
): Promise<void> {
  const { client, stdout, program } = context;
  for (const { text, flag, isChosen, change } of OFFERS) {
    const swarm = await client.get<Swarm>("/swarm").catch(() => undefined);
    if (swarm && isChosen(swarm.Spec)) continue;
    if (swarm && !yes && (await confirm(context, `${text} Turn that on?`)))
      await updateSwarm(context, swarm.Version, change(swarm.Spec));
    else stdout.write(`${text} On a manager, run: ${program} swarm update ${flag}\n`);
  }
}
