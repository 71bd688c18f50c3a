// A file of logs has one JSON array per line of output. Its first write adds one object with the
// position of each task, so that a new leader resumes from the newest file alone.

import { objectIn, tryParseJson } from "../../../base/json.ts";
import { stackOf } from "../../../model/access/rules/scope.ts";
import type { Annotations, LogMessage, LogStream } from "../../../model/generated/types.ts";
import { ORIGIN_ATTRIBUTE } from "../../../model/log-position.ts";
import type { Mark, Marks } from "../core/line-marks.ts";
import { matchesPattern } from "../../../model/access/rules/patterns.ts";
import { LABELS } from "../../../model/labels/table.ts";

export const LOGS = "logs/";
/** Engines split lines at 16 KiB. */
const MAX_LINE_BYTES = 64 << 10;
const NAME = /^\w[\w.-]{0,99}$/;
const PREVIEW = "preview";
const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export interface LineSource {
  readonly taskId: string;
  readonly serviceId: string;
  readonly nodeId: string;
  /** Such as `web.1@host2`. */
  readonly origin: string;
}

type Row = readonly [
  mark: Mark,
  origin: string,
  stream: LogStream,
  // In base64 if it is not UTF-8.
  text: string | readonly [string],
  taskId: string,
  serviceId: string,
  nodeId: string,
];

export interface KeptLine {
  readonly mark: Mark;
  readonly taskId: string;
  readonly message: LogMessage;
}

/**
 * The folder stores the project, which decides who may read the lines after the service is gone.
 * A preview's is marked, because an admin's project may have had its name.
 */
export function folderOf(service: Annotations): string {
  const safe = (name = ""): string => (NAME.test(name) ? name : "");
  const mark = LABELS.preview.isSet(service.labels) ? `@${PREVIEW}` : "";
  return `${LOGS}${safe(service.name) || "_"}@${safe(stackOf(service))}${mark}`;
}

export function ownerOf(folder: string): { readonly name: string; readonly stack: string } {
  const [name = "", stack = ""] = folder.slice(LOGS.length).split("@");
  return { name, stack };
}

export function isReadableWith(stacks: readonly string[], folder: string): boolean {
  const { stack } = ownerOf(folder);
  const isPreview = folder.split("@")[2] === PREVIEW;
  return stacks.includes(stack) || (isPreview && matchesPattern(stacks, stack));
}

export function formatLine(
  { origin, taskId, serviceId, nodeId }: LineSource,
  mark: Mark,
  { stream, data }: Pick<LogMessage, "stream" | "data">,
): string {
  const text = textOf(data.subarray(0, MAX_LINE_BYTES));
  return JSON.stringify([mark, origin, stream, text, taskId, serviceId, nodeId] satisfies Row);
}

export function parseLine(line: string): KeptLine | undefined {
  const row = tryParseJson(line);
  if (!Array.isArray(row) || row.length < 7) return undefined;
  const [mark, origin, stream, text, taskId, serviceId, nodeId] = row as unknown as Row;
  const message = {
    context: { taskId, serviceId, nodeId },
    timestamp: { seconds: mark[0], nanos: mark[1] },
    stream,
    data: typeof text === "string" ? Buffer.from(text) : Buffer.from(text[0], "base64"),
    attrs: [{ key: ORIGIN_ATTRIBUTE, value: origin }],
  };
  return { mark, taskId, message };
}

export function formatMarks(taskId: string, marks: Marks): string {
  return JSON.stringify({ taskId, marks });
}

/** Returns the position that any line of a file proves. */
export function marksIn(line: string): { taskId: string; marks: Marks } | undefined {
  if (line.startsWith("{")) return objectIn(line) as ReturnType<typeof marksIn>;
  const kept = parseLine(line);
  return kept && { taskId: kept.taskId, marks: { [kept.message.stream]: kept.mark } };
}

function textOf(data: Uint8Array): Row[3] {
  try {
    return UTF8.decode(data);
  } catch {
    return [Buffer.from(data).toString("base64")];
  }
}
