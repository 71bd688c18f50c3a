import test from "ava";
import {
  escapeControls,
  escapeLogLine,
  escapeForTerminal,
  safeOutput,
} from "../../../src/cli/format/terminal-text.ts";
import type { TextOutput } from "../../../src/cli/cli-environment.ts";

function output(isTerminal: boolean): TextOutput & { readonly written: string[] } {
  const written: string[] = [];
  return {
    written,
    write: (text) => void written.push(text),
    writeBytes: async (bytes) => Promise.resolve(void written.push(Buffer.from(bytes).toString())),
    isTerminal,
    columns: 80,
  };
}

test("escapeControls: escapes control characters and bidirectional overrides", (t) => {
  t.is(
    escapeControls("a\u001B[2Kb\rc\u0007\u009B1A\u202Ed\n\te"),
    "a\\x1b[2Kb\\rc\\x07\\x9b1A\\u202ed\n\te",
  );
  t.is(escapeControls("Grüße, 東京 👍"), "Grüße, 東京 👍");
});

test("escapeLogLine: keeps colours and escapes cursor movements", (t) => {
  t.is(
    escapeLogLine("\u001B[1;31mred\u001B[0m\u001B[1A\r\n"),
    "\u001B[1;31mred\u001B[0m\\x1b[1A\n",
  );
  t.is(escapeLogLine("50 %\r100 %\n"), "50 %\\r100 %\n");
});

test("escapeForTerminal: escapes line breaks on a terminal, except in PEM blocks", (t) => {
  const pem = "-----BEGIN CERTIFICATE-----\nAB+/=\n-----END CERTIFICATE-----\n";
  const value = { name: "web\nforged  1/1", labels: { "a\nb": ["c\td"] }, count: 3, pem };
  t.deepEqual(escapeForTerminal(output(true), value), {
    name: "web\\nforged  1/1",
    labels: { "a\\nb": ["c\\td"] },
    count: 3,
    pem,
  });
  t.is(escapeForTerminal(output(false), value), value);
});

test("safeOutput: escapes text only on a terminal, and never escapes raw bytes", async (t) => {
  const [terminal, pipe] = [output(true), output(false)];
  for (const each of [terminal, pipe]) {
    const safe = safeOutput(each);
    safe.write("\u001B[A");
    await safe.writeBytes(Buffer.from("\u001B[B"));
  }
  t.deepEqual(terminal.written, ["\\x1b[A", "\u001B[B"]);
  t.deepEqual(pipe.written, ["\u001B[A", "\u001B[B"]);
});
