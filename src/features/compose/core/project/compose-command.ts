import { err, ok, type Result } from "../../../../base/result.ts";

export interface ComposeCommand {
  readonly words: readonly string[];
  /** The shell operator at which the command ends. The rest of the text is dropped. */
  readonly operator?: string;
}

/** One alternative each for whitespace, an operator, and a part of a word. */
const TOKEN =
  /(?<space>[ \t\r\n]+)|(?<operator>[;&|<>])|'[^']*'|"(?:[^"\\]|\\[^])*"|`[^`]*`|\$\([^)]*\)|\\[^]|[^'"`\\]/y;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t" };

/**
 * Splits a command as `docker compose` does. Unlike in `parseShellWords`, `#` begins no comment,
 * and an unquoted operator ends the command. Source: the behaviour of mattn/go-shellwords.
 */
export function parseComposeCommand(text: string): Result<ComposeCommand, string> {
  const words: string[] = [];
  let word: string | undefined;
  for (let at = 0; at < text.length;) {
    TOKEN.lastIndex = at;
    const match = TOKEN.exec(text);
    if (!match) {
      const opening = text.charAt(at);
      if (opening === "\\") return err("it ends in a backslash that escapes nothing");
      return err(`the quote ${opening} is never closed`);
    }
    const [token] = match;
    const { space, operator } = match.groups ?? {};
    at += token.length;
    if (space === undefined && operator === undefined) {
      word = (word ?? "") + unquoted(token);
      continue;
    }
    const isFileDescriptor = operator === ">" && /^\d/.test(word ?? "");
    if (word !== undefined && !isFileDescriptor) words.push(word);
    if (operator !== undefined) return ok({ words, operator });
    word = undefined;
  }
  return ok({ words: word === undefined ? words : [...words, word] });
}

function unquoted(token: string): string {
  if (token.startsWith("'")) return token.slice(1, -1);
  const inner = token.startsWith('"') ? token.slice(1, -1) : token;
  return inner.replace(/\\([^])/g, (_, next: string) => ESCAPES[next] ?? next);
}
