import { listNames } from "../../../base/text.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import { escapeControls } from "../../../cli/format/terminal-text.ts";
import { inBackground, poll } from "../../../cli/progress/poll.ts";
import { TransferBar } from "../../../cli/progress/transfer-bar.ts";
import type { VolumeSummary } from "../../../model/generated/types.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { isStandbyMode, poolModeOf } from "../../../model/task/pool-mode.ts";
import { homeOf, listVolumes } from "./volume-client.ts";
import { filterQuery } from "../../../cli/flags/filter-flag.ts";
import type { Task } from "../../../cli/engine-api/task.ts";
import { isCurrent } from "../../../cli/progress/task-failure.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { OperationalError } from "../../../base/errors.ts";
import { faultOf } from "../../../model/status/standby-status.ts";

const POLL_MS = 500;
/** A problem that lasts this long ends the wait. The leader repeats a failed step sooner. */
const PROBLEM_MS = 4_000;
/** The leader moves no volume of a service that keeps restarting. */
const IDLE_MS = 120_000;

export interface Protection {
  /** All volumes of the cluster, at the end of the wait. */
  readonly volumes: readonly VolumeSummary[];
  /** The services whose volumes it has waited for. */
  readonly awaited: readonly string[];
}

/** Waits until these volumes, or all, have the pool and the first copy that their services ask for. */
export async function awaitProtection(
  context: CommandContext,
  names?: readonly string[],
): Promise<void> {
  await unlessUnknown(context, async () => {
    const specs = (await context.client.get<Service[]>("/services")).map(({ Spec: spec }) => spec);
    const modes = poolModesOf(specs);
    if (modes.size > 0) await followProtection(context, modes, { names });
  });
}

/** The command's own work has succeeded, even if the manager no longer answers. */
export async function unlessUnknown(
  { stderr }: CommandContext,
  wait: () => Promise<void>,
): Promise<void> {
  await wait().catch((error: unknown) => {
    if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
    stderr.write(`WARNING: cannot check the volumes' standbys: ${escapeControls(error.message)}\n`);
  });
}

/** By service name. */
export function poolModesOf(specs: readonly Service["Spec"][]): ReadonlyMap<string, string> {
  return new Map(
    specs.flatMap(({ Name: name = "", Labels: labels, Mode: kind }) => {
      const mode = kind?.Replicated && poolModeOf(labels);
      return mode ? [[name, mode] as const] : [];
    }),
  );
}

/** Shows the progress. A volume that cannot get a copy now causes only a warning, because the leader keeps trying. */
export async function followProtection(
  context: CommandContext,
  modes: ReadonlyMap<string, string>,
  {
    names,
    endMs = Infinity,
  }: { readonly names?: readonly string[] | undefined; readonly endMs?: number },
): Promise<Protection> {
  const { client, clock, program, stderr } = context;
  const display = new Display(context);
  const awaited = new Set<string>();
  const openOf = (all: readonly VolumeSummary[]): readonly VolumeSummary[] =>
    all.filter((each) => (names?.includes(each.name) ?? true) && isOpen(each, modes));
  const isAlone = (await client.get<unknown[]>("/nodes")).length === 1;
  let hopefulMs = clock.monotonicMs();
  let activeMs = clock.monotonicMs();
  const isOver = (all: readonly VolumeSummary[]): boolean => {
    const open = openOf(all);
    const nowMs = clock.monotonicMs();
    const hopeful = open.filter((each) => each.standby?.progress ?? !problemOf(each));
    for (const name of hopeful.flatMap(({ services }) => services))
      if (modes.has(name)) awaited.add(name);
    display.show(hopeful);
    if (hopeful.length > 0) hopefulMs = nowMs;
    // An older leader reports no progress.
    if (
      hopeful.some(
        ({ name, standby }) =>
          standby && !faultOf(name, standby) && (standby.progress ?? standby.state === "copying"),
      )
    )
      activeMs = nowMs;
    const isFinal = isAlone && open.every(({ standby }) => standby?.problem);
    const isStuck = hopeful.length === 0 && (isFinal || nowMs - hopefulMs >= PROBLEM_MS);
    return open.length === 0 || isStuck || nowMs >= Math.min(endMs, activeMs + IDLE_MS);
  };
  const options = { intervalMs: POLL_MS, interrupted: inBackground(`${program} volume ls`) };
  const volumes = await poll(context, options, () => listVolumes(client), isOver).finally(() =>
    display.erase(),
  );
  for (const each of openOf(volumes)) {
    const text =
      problemOf(each) || `volume ${each.name} is not protected yet: see "${program} volume ls"`;
    stderr.write(`WARNING: ${escapeControls(text)}. Skein continues as soon as it can.\n`);
  }
  if (awaited.size > 0)
    await untilRestarted(context, awaited, Math.min(endMs, clock.monotonicMs() + IDLE_MS));
  return { volumes, awaited: [...awaited] };
}

/** A small volume has its first copy before the tasks that stopped for its move into the pool are back. */
async function untilRestarted(
  context: CommandContext,
  services: ReadonlySet<string>,
  endMs: number,
): Promise<void> {
  const { client, clock, program } = context;
  const filters = filterQuery([...services].map((name) => ["service", name]));
  const isStarting = (task: Task): boolean =>
    isCurrent(task) && task.Status.State !== "running" && LABELS.returnsTo.isSet(task.Labels);
  await poll(
    context,
    { intervalMs: POLL_MS, interrupted: inBackground(`${program} service ls`) },
    () => client.get<Task[]>("/tasks", { filters }),
    (tasks) => !tasks.some(isStarting) || clock.monotonicMs() >= endMs,
  );
}

function isOpen(volume: VolumeSummary, modes: ReadonlyMap<string, string>): boolean {
  const { name, path, services, standby } = volume;
  const wanted = services.flatMap((each) => modes.get(each) ?? []);
  if (wanted.length === 0 || path !== "" || isAnchor(name) || !homeOf(volume)) return false;
  if (wanted.includes("auto") && standby?.mode !== "auto") return true;
  return wanted.some(isStandbyMode)
    ? !standby?.copiedMs
    : (standby?.state ?? "missing") === "missing";
}

function problemOf({ name, problem, standby }: VolumeSummary): string {
  return (standby ? faultOf(name, standby) : "") || problem;
}

/** Prints each step once, and one bar for all copies. */
class Display {
  readonly #context: CommandContext;
  readonly #printed = new Set<string>();
  readonly #startMs: number;
  #bar: TransferBar | undefined;

  constructor(context: CommandContext) {
    this.#context = context;
    this.#startMs = context.clock.monotonicMs();
  }

  show(volumes: readonly VolumeSummary[]): void {
    const { stdout, clock } = this.#context;
    const copies = [];
    const byStep = Map.groupBy(volumes, (each) =>
      JSON.stringify([homeOf(each)?.nodeId, each.standby?.nodeId, each.standby?.progress]),
    );
    for (const group of byStep.values()) {
      const names = listNames(group.map(({ name }) => name));
      const { progress, state, hostname = "" } = group[0]?.standby ?? {};
      if (progress?.step === "pooling")
        this.#say(`Copying ${names} into a pool, with one restart at the end`);
      else if (state === "copying") this.#say(`Copying ${names} to the standby on ${hostname}`);
      else if (this.#printed.size === 0 && clock.monotonicMs() - this.#startMs > PROBLEM_MS)
        this.#say(`Waiting to protect ${names}`);
      if (progress?.step === "copying") copies.push(progress);
    }
    if (copies.length === 0) return;
    const bytes = copies.reduce((sum, each) => sum + each.bytes, 0);
    const total = copies.reduce((sum, each) => sum + each.totalBytes, 0);
    (this.#bar ??= new TransferBar(stdout, clock)).show(bytes, total || undefined);
  }

  erase(): void {
    this.#bar?.erase();
  }

  #say(line: string): void {
    if (this.#printed.has(line)) return;
    this.erase();
    this.#printed.add(line);
    this.#context.stdout.write(`${escapeControls(line)}\n`);
  }
}
