import type { TemplateMethod } from "../../base/template/execute.ts";
import type { TextOutput } from "../cli-environment.ts";

/** Control characters other than line feed and tab, and bidirectional overrides. */
const UNSAFE = /[^\P{Cc}\n\t]|[\u202A-\u202E\u2066-\u2069]/gu;
const UNSAFE_IN_LINE = /\p{Cc}|[\u202A-\u202E\u2066-\u2069]/gu;
/** SGR sequences such as colours. Safe, because they cannot move the cursor or erase text. */
const STYLE = /(\u001B\[[\d;:]*m)/u;
/** PEM blocks keep their line breaks, because they cannot contain arbitrary text. */
const PEM = /^(?:-----BEGIN [A-Z ]+-----\n[\w+/=\n]+-----END [A-Z ]+-----\n*)+$/;
const SHORT_ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/**
 * Escapes untrusted text from users, containers and other nodes. Terminals interpret control
 * sequences, so a hostname could otherwise erase or forge a line.
 */
export function escapeControls(text: string): string {
  return text.replace(UNSAFE, escapeCharacter);
}

/** Escapes a log line but keeps its colours. */
export function escapeLogLine(line: string): string {
  return line
    .replace(/\r(?=\n)/g, "")
    .split(STYLE)
    .map((part, at) => (at % 2 === 1 ? part : escapeControls(part)))
    .join("");
}

/** On a terminal, escapes every string in `value` so that it stays on one line. */
export function escapeForTerminal<T>({ isTerminal }: TextOutput, value: T): T {
  return isTerminal ? (escapeStrings(value) as T) : value; // Escaping preserves the shape.
}

function escapeStrings(value: unknown): unknown {
  if (typeof value === "string") {
    return PEM.test(value) ? value : value.replace(UNSAFE_IN_LINE, escapeCharacter);
  }
  if (Array.isArray(value)) return value.map(escapeStrings);
  if (typeof value === "function") {
    const method = value as TemplateMethod; // Rows contain no other functions.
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

/** Escapes control characters in text written to a terminal. Raw bytes are not escaped. */
export function safeOutput(output: TextOutput): TextOutput {
  if (!output.isTerminal) return output;
  return {
    write: (text) => output.write(escapeControls(text)),
    writeBytes: (bytes) => output.writeBytes(bytes),
    isTerminal: true,
    get columns() {
      return output.columns;
    },
    get rows() {
      return output.rows;
    },
  };
}

/** A word with its leading spaces. A quoted command counts as one word, so that it can be copied. */
const WORD = / *(?:(["'])(?:skein|docker) [^"']*\1)?[^ ]*/g;

/** On a terminal, breaks lines between words. Indented lines, such as commands, stay whole. */
export function wrapForTerminal({ isTerminal, columns }: TextOutput, text: string): string {
  if (!isTerminal) return text;
  return text.replace(/^\S.*/gm, (paragraph) => {
    const lines: string[] = [];
    let line = "";
    for (const [word] of paragraph.matchAll(WORD)) {
      if (line === "" || word === "" || line.length + word.length <= columns) line += word;
      else {
        lines.push(line);
        line = word.trimStart();
      }
    }
    return [...lines, line].join("\n");
  });
}

/** Writes lines that may contain another user's text. */
export function writeLines(output: TextOutput, lines: Iterable<string>): void {
  for (const line of lines) output.write(`${escapeForTerminal(output, line)}\n`);
}
