import type { TemplateMethod } from "../../base/template/execute.ts";
import type { TextOutput } from "../cli-environment.ts";

/** Control characters but line feed and tab, and those that reverse the direction of what follows. */
const UNSAFE = /[^\P{Cc}\n\t]|[\u202A-\u202E\u2066-\u2069]/gu;
const UNSAFE_IN_LINE = /\p{Cc}|[\u202A-\u202E\u2066-\u2069]/gu;
/** Colours and the like: they change neither the cursor's place nor what was printed before. */
const STYLE = /(\u001B\[[\d;:]*m)/u;
/** Certificates have several lines by nature, and cannot say anything else. */
const PEM = /^(?:-----BEGIN [A-Z ]+-----\n[\w+/=\n]+-----END [A-Z ]+-----\n*)+$/;
const SHORT_ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/**
 * Text that users, containers and other nodes wrote, so that it can only be read: a terminal carries out what is
 * written to it, and a hostname could erase a line or forge one.
 */
export function escapeControls(text: string): string {
  return text.replace(UNSAFE, escapeCharacter);
}

/** A line of a container's log, with its colours. */
export function escapeLogLine(line: string): string {
  return line
    .replace(/\r(?=\n)/g, "")
    .split(STYLE)
    .map((part, at) => (at % 2 === 1 ? part : escapeControls(part)))
    .join("");
}

/** A value to print line by line: on a terminal each of its texts stays on one line. */
export function escapeForTerminal<T>({ isTerminal }: TextOutput, value: T): T {
  return isTerminal ? (escapeStrings(value) as T) : value; // Of the same shape.
}

function escapeStrings(value: unknown): unknown {
  if (typeof value === "string") {
    return PEM.test(value) ? value : value.replace(UNSAFE_IN_LINE, escapeCharacter);
  }
  if (Array.isArray(value)) return value.map(escapeStrings);
  if (typeof value === "function") {
    const method = value as TemplateMethod; // Values that are printed have no other functions.
    return (argument: string) => escapeStrings(method(argument));
  }
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [escapeStrings(key), escapeStrings(each)]),
  );
}

function escapeCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x100) return SHORT_ESCAPES[character] ?? `\\x${code.toString(16).padStart(2, "0")}`;
  return `\\u${code.toString(16)}`;
}

/** Escapes control characters in texts for a terminal. Bytes, pipes and files are left as they are. */
export function safeOutput(output: TextOutput): TextOutput {
  if (!output.isTerminal) return output;
  return {
    write: (text) => output.write(escapeControls(text)),
    writeBytes: (bytes) => output.writeBytes(bytes),
    isTerminal: true,
    get columns() {
      return output.columns;
    },
  };
}
