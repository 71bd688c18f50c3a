import { errorCodeOf, reasonOf } from "../../base/errors.ts";
import type { TextOutput } from "../cli-environment.ts";
import type { EngineClient, Query } from "../client/client.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../command.ts";
import type { Service } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";
import { EXIT, ExitError } from "../exit.ts";
import { switchFlag, textFlag } from "../flags/flag.ts";
import type { FlagValues } from "../flags/parse-flags.ts";
import { sinceQuery } from "../flags/since.ts";
import { escapeLogLine } from "../format/terminal-text.ts";
import { framesOf } from "./log-frames.ts";
import { LogLines, continuations, splitWord } from "./log-lines.ts";
import { ttyLines } from "./tty-lines.ts";
import { servicePath } from "../client/services.ts";
import { KEPT_LOGS_PATH } from "../../api/json/incident-json.ts";
import { EVENTS_FLAG, printWithEvents } from "./with-events.ts";

export const LOG_FLAGS = {
  details: switchFlag("details", "Show extra attributes from the logging driver"),
  follow: switchFlag("follow", "Follow log output", { short: "f" }),
  noResolve: switchFlag("no-resolve", "Show IDs instead of names"),
  noTaskIds: switchFlag("no-task-ids", "Omit task IDs"),
  noTrunc: switchFlag("no-trunc", "Do not truncate task IDs"),
  raw: switchFlag("raw", "Print lines without a prefix"),
  since: textFlag("since", 'Show logs since a time ("2026-01-02T13:23:37Z" or "42m")'),
  tail: textFlag("tail", "Number of recent lines to show per task (default all)", {
    short: "n",
  }),
  timestamps: switchFlag("timestamps", "Show timestamps", { short: "t" }),
} as const;

export type LogFlags = FlagValues<typeof LOG_FLAGS>;

export const logs = defineCommand({
  name: "logs",
  usage: "[OPTIONS] SERVICE|TASK",
  summary: "Fetch the logs of a service or task",
  details:
    "Shows the logs of all tasks, including finished tasks whose logs are still on their " +
    "nodes. Without --follow, the newest line comes last. After 'skein swarm update " +
    "--keep-logs', it also shows those of dead hosts and of removed tasks and services. " +
    "Missing logs are reported on stderr. --follow continues across rescheduled tasks " +
    "and leader changes until you press Ctrl-C.",
  examples: [
    ["skein service logs web", "Logs of all tasks"],
    [
      "skein service logs --follow --tail 10 web",
      "The last ten lines of each task, then the new ones",
    ],
    ["skein service logs --since 5m --timestamps web", "Logs of the last five minutes"],
    [
      "skein service logs --events --since 14:00 web",
      "With updates and failures between the lines",
    ],
    ["skein service logs --raw --no-trunc job", "Raw output for a script"],
  ],
  seeAlso: [
    "skein service ps   find the ID of a task",
    "skein explain      find out why a task has no output",
  ],
  arity: { least: 1, most: 1 },
  shortNames: { of: "service", in: "first", worksWithoutLeader: true },
  flags: {
    ...LOG_FLAGS,
    events: EVENTS_FLAG,
    purge: switchFlag("purge", "Delete the service's kept logs on all managers"),
  },
  run: (context, flags, [name = ""]) => {
    if (flags.purge === true) return purge(context, flags, name);
    if (flags.events !== true) return printLogs(context, flags, name);
    return printWithEvents(context, flags, [name], (inner) =>
      printLogs(inner, { ...flags, timestamps: true }, name),
    );
  },
});

async function purge(
  { client, stdout }: CommandContext,
  flags: LogFlags,
  name: string,
): Promise<void> {
  if ((flags.since ?? flags.tail ?? flags.follow) !== undefined)
    refuse("--purge deletes all kept lines of the service: omit --since, --tail and --follow");
  await client.delete(keptPath(name));
  stdout.write(`Deleted the kept logs of ${name}. Its containers still have their own.\n`);
}

function keptPath(name: string): string {
  return `${KEPT_LOGS_PATH}/${encodeURIComponent(name)}`;
}

/** Falls back to the kept lines of a removed service, or of any while there is no leader. */
async function keptTarget(
  { client, stderr }: CommandContext,
  name: string,
  cause: unknown,
): Promise<Target> {
  const isRemoved = cause instanceof ExitError;
  if (!isRemoved && reasonOf(cause) !== "noLeader") throw cause;
  try {
    for await (const _ of client.stream(keptPath(name), { stdout: 1, tail: 0 }));
  } catch {
    throw cause;
  }
  const reason = isRemoved ? `${name} was removed` : "The cluster has no leader";
  stderr.write(`${reason}, so these are only the kept lines.\n`);
  return { path: keptPath(name), tty: false, lastSlot: 1 };
}

/** Output of one frame, or of a part of a TTY's stream. */
export interface LogChunk {
  readonly output: TextOutput;
  readonly bytes: Uint8Array;
  /** Set at the start of a line, if times were requested. */
  readonly time?: string | undefined;
}

/** `name` is a service or a task. */
export async function printLogs(
  context: CommandContext,
  flags: LogFlags,
  name: string,
): Promise<void> {
  for await (const { output, bytes } of logChunks(context, flags, name, false))
    await output.writeBytes(bytes);
}

/** `withTimes` requests each line's time, also if `flags` do not print it. */
export async function* logChunks(
  context: CommandContext,
  flags: LogFlags,
  name: string,
  withTimes: boolean,
): AsyncGenerator<LogChunk> {
  const { client, stdout: output } = context;
  const target = await findTarget(client, name).catch((error: unknown) =>
    keptTarget(context, name, error),
  );
  if (target.tty && flags.raw !== true) {
    refuse("tty service logs only supported with --raw");
  }
  const query = {
    ...queryOf(flags, context),
    ...(withTimes && { timestamps: 1, ...(target.tty && { details: 1 }) }),
  };
  const chunks = client.stream(target.path, query, context.interrupt);
  try {
    if (!target.tty) yield* formatFrames(context, { ...flags, withTimes }, target, chunks);
    else if (!withTimes) for await (const bytes of chunks) yield { output, bytes };
    else for await (const line of ttyLines(chunks, flags)) yield { output, ...line };
  } catch (error) {
    if (errorCodeOf(error) !== "cancelled") throw error;
    throw new ExitError("", EXIT.interrupted, { cause: error }); // Ctrl-C needs no message.
  }
}

interface Target {
  readonly path: string;
  readonly tty: boolean;
  /** Highest slot number, used for padding. */
  readonly lastSlot: number;
}

async function findTarget(client: EngineClient, name: string): Promise<Target> {
  try {
    const { ID, Spec } = await client.get<Service>(servicePath(name));
    return {
      path: `${servicePath(ID)}/logs`,
      tty: Spec.TaskTemplate.ContainerSpec?.TTY === true,
      lastSlot: Number(Spec.Mode?.Replicated?.Replicas ?? 1),
    };
  } catch (error) {
    if (errorCodeOf(error) !== "notFound") throw error;
  }
  try {
    const { ID, Spec, Slot = 0 } = await client.get<Task>(`/tasks/${encodeURIComponent(name)}`);
    return { path: `/tasks/${ID}/logs`, tty: Spec.ContainerSpec?.TTY === true, lastSlot: Slot };
  } catch (error) {
    if (errorCodeOf(error) !== "notFound") throw error;
    throw new ExitError(`no such task or service: ${name}`, EXIT.failed, { cause: error });
  }
}

function queryOf(flags: LogFlags, { clock }: CommandContext): Query {
  const { since, raw = false, details = false } = flags;
  return {
    stdout: 1,
    stderr: 1,
    tail: flags.tail ?? "all",
    // The details identify the task of each line.
    ...((details || !raw) && { details: 1 }),
    ...(flags.follow === true && { follow: 1 }),
    ...(flags.timestamps === true && { timestamps: 1 }),
    ...(since !== undefined && { since: orRefuse(sinceQuery(since, clock.wallMs())) }),
    notices: 1,
    kept: 1,
  };
}

async function* formatFrames(
  context: CommandContext,
  flags: LogFlags & { readonly withTimes: boolean },
  { lastSlot }: Target,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<LogChunk> {
  const { client, stdout, stderr, env } = context;
  const lines = new LogLines(client, {
    timestamps: flags.timestamps === true,
    details: flags.details === true,
    resolve: flags.noResolve !== true,
    truncate: flags.noTrunc !== true,
    taskIds: flags.noTaskIds !== true,
    colors: stdout.isTerminal && (env["NO_COLOR"] ?? "") === "",
    slotDigits: String(lastSlot).length,
  });
  const { raw = false, details = false, timestamps = false } = flags;
  const continuationOf = continuations(Number(timestamps) + Number(details || !raw));
  const failures: string[] = [];
  for await (const { from, bytes: frame } of framesOf(chunks)) {
    if (from === "daemon") {
      const text = Buffer.from(frame).toString("utf8");
      if (text.startsWith(FAILURE)) failures.push(text.trim());
      else stderr.write(text);
      continue;
    }
    const output = from === "stdout" ? stdout : stderr;
    const [time, rest] = flags.withTimes ? splitWord(frame) : [undefined, frame];
    const bytes = timestamps ? frame : rest;
    const text = continuationOf(from, bytes);
    if (text === undefined)
      yield { output, time, bytes: raw ? bytes : await lines.format(bytes, output.isTerminal) };
    else if (raw || !output.isTerminal) yield { output, bytes: text };
    else yield { output, bytes: Buffer.from(escapeLogLine(Buffer.from(text).toString("utf8"))) };
  }
  if (failures.length > 0) throw new ExitError(failures.join("\n"));
}

/** Prefix of the daemon's message when a log stream ends early. */
const FAILURE = "Error grabbing logs:";
