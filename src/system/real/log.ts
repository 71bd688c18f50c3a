import { pino, type Logger } from "pino";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { RingBuffer } from "../../base/object/ring-buffer.ts";
import type { Log, LogFields } from "../log.ts";
import { LogWriter } from "./log-writer.ts";
import { isRecord } from "../../base/object/is-record.ts";

/** Redacted at the top level and one level below. pino's `redact` would take most of a line's time. */
const SECRET_FIELDS = new Set([
  "token",
  "key",
  "joinTokens",
  "caKey",
  "unlockKey",
  "secret",
  "data",
  "env",
]);
const REDACTED = "[redacted]";

/** Patterns for secrets embedded in text, such as another program's error message. */
const SECRET_TEXTS: readonly (readonly [RegExp, string])[] = [
  [/\bSWM(TKN|KEY)-[\w-]+/g, "SWM$1-[redacted]"],
  [/-----BEGIN ([A-Z ]*PRIVATE KEY)-----[\s\S]*?(-----END \1-----|$)/g, "[private key redacted]"],
];

/** Matches the start of each. Nearly all texts need only this one search. */
const ANY_SECRET_TEXT = /SWM|-----BEGIN /;

export type LogFormat = "json" | "text";

export interface RootLog extends Log {
  /** Also applies to all existing children. */
  configure(options: Pick<LogOptions, "level" | "format">): void;
  /** Returns the latest lines as JSON, oldest first. */
  recentLines(): readonly string[];
}

export interface LogOptions {
  readonly level: string;
  /** Defaults to JSON. */
  readonly format?: LogFormat | undefined;
  /** Output file descriptor. Defaults to stderr. */
  readonly descriptor?: number;
}

/** Limits of the lines kept in memory for support dumps. Longer lines are not kept. */
const RECENT_LINES = 2000;
const MAX_RECENT_CHARS = 8192;

/** A quieter log must not lose the record of who changed what. */
const UNFILTERED_COMPONENT = "audit";

const STANDARD_ERROR = 2;
let standardError: LogWriter | undefined;

/** Writes lines with pino. Logging never throws or blocks. */
export function realLog({ descriptor = STANDARD_ERROR, ...initial }: LogOptions): RootLog {
  let settings = initial;
  const writer = writerOf(descriptor);
  const recent = new RingBuffer<string>(RECENT_LINES);
  const destination = {
    write: (line: string) => {
      if (line.length <= MAX_RECENT_CHARS) recent.add(line);
      writer.write(settings.format === "text" ? textLine(line) : line);
    },
  };
  const logger = pino(
    {
      level: "debug", // `wrap` filters, so that one setting applies to all children.
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    destination,
  );
  const rank = (level: string): number => logger.levels.values[level] ?? Infinity;
  return {
    ...wrap(logger, (level) => rank(level) >= rank(settings.level)),
    recentLines: () => recent.list(),
    configure: (next) => void (settings = next),
  };
}

/** Converts a JSON line, which is already redacted. Quoting keeps each entry on one line. */
function textLine(json: string): string {
  const { time, level, msg, ...fields } = JSON.parse(json) as Record<string, unknown>;
  const pairs = Object.entries(fields).map(
    ([name, value]) => `${name}=${JSON.stringify(value).replace(/^"([\w./:@-]+)"$/, "$1")}`,
  );
  return `${[time, String(level).toUpperCase().padEnd(5), msg, ...pairs].join(" ")}\n`;
}

/** Prints to stderr after all buffered log lines. */
export function printFatalError(text: string): void {
  writerOf(STANDARD_ERROR).writeLast(text);
}

/** All logs on stderr share one writer, which keeps their lines in order. */
function writerOf(descriptor: number): LogWriter {
  if (descriptor !== STANDARD_ERROR) return new LogWriter(descriptor, droppedLine);
  if (!standardError) process.on("uncaughtExceptionMonitor", queueCrashReport);
  standardError ??= new LogWriter(descriptor, droppedLine);
  return standardError;
}

/** Node.js tries only once to write its own report, which is lost if the socket is full. */
function queueCrashReport(error: unknown): void {
  if (!standardError?.isBlocked || process.listenerCount("uncaughtException") > 0) return;
  standardError.writeLast(`${stackOf(error).stack ?? scrub(describeError(error))}\n`);
}

function droppedLine(count: number): string {
  const time = new Date().toISOString();
  const msg = "log lines dropped: they could not be written";
  return `${JSON.stringify({ level: "warn", time, component: "log", count, msg })}\n`;
}

/** Every logger is a child of `root`, because pino's nested children repeat keys. */
function wrap(root: Logger, isOn: (level: string) => boolean, bindings?: object): Log {
  const logger = bindings ? root.child(bindings) : root;
  return {
    debug: (message, fields) => isOn("debug") && logger.debug(serializeFields(fields), message),
    info: (message, fields) => isOn("info") && logger.info(serializeFields(fields), message),
    warn: (message, fields) => isOn("warn") && logger.warn(serializeFields(fields), message),
    error: (message, fields) =>
      isOn("error") &&
      logger.error({ ...serializeFields(fields), ...stackOf(fields?.error) }, message),
    child: (component, fields) =>
      wrap(root, component === UNFILTERED_COMPONENT ? () => true : isOn, {
        ...bindings,
        component,
        ...serializeFields(fields),
      }),
  };
}

/** Redacts secrets, and flattens an error to the messages of its cause chain. */
function serializeFields(fields: LogFields | undefined): Record<string, unknown> {
  const line: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(fields ?? {})) {
    if (name === "error") line[name] = scrub(describeError(value));
    else if (value !== undefined) line[name] = SECRET_FIELDS.has(name) ? REDACTED : redacted(value);
  }
  return line;
}

function redacted(value: unknown): unknown {
  if (typeof value === "string") return scrub(value);
  if (!isRecord(value)) return value;
  const names = Object.keys(value).filter((name) => SECRET_FIELDS.has(name));
  return names.reduce((rest, name) => ({ ...rest, [name]: REDACTED }), value);
}

function describeError(error: unknown): string {
  const messages: string[] = [];
  for (let each = error; each !== undefined && messages.length < 5;) {
    messages.push(messageOf(each));
    each = each instanceof Error ? each.cause : undefined;
  }
  return messages.join(": ");
}

/** Only bugs need a stack trace. For an OperationalError, the message is enough. */
function stackOf(error: unknown): { readonly stack?: string } {
  if (!(error instanceof Error) || error instanceof OperationalError) return {};
  return error.stack === undefined ? {} : { stack: scrub(error.stack) };
}

function scrub(text: string): string {
  if (!ANY_SECRET_TEXT.test(text)) return text;
  return SECRET_TEXTS.reduce(
    (rest, [pattern, replacement]) => rest.replace(pattern, replacement),
    text,
  );
}
