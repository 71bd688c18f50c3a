import { once, setMaxListeners } from "node:events";
import { existsSync, openSync, writeSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { Writable } from "node:stream";
import { isatty } from "node:tty";
import { buffer, text } from "node:stream/consumers";
import { decodeText } from "../src/cli/format/decode-text.ts";
import { runSkein } from "../src/commands/program.ts";
import type { TextOutput, CliEnvironment } from "../src/cli/cli-environment.ts";
import { realClock } from "../src/system/real/clock.ts";

// Many requests and streams share one abort signal, which would trigger Node's leak warning.
setMaxListeners(0);
// Users cannot act on Node's other warnings, such as a dependency's use of a deprecated API.
process.removeAllListeners("warning");

const interrupt = new AbortController();
process.once("SIGINT", () => interrupt.abort());
process.once("SIGTERM", () => interrupt.abort());

/** What a shell reports after SIGPIPE. */
const BROKEN_PIPE = 141;
let closedOutputCode = 0;

function textOutput(stream: NodeJS.WriteStream): TextOutput {
  // EPIPE is usually not a failure: the reader closed the pipe, as in `skein service ls | head -1`.
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") process.exit(closedOutputCode);
    if (stream !== process.stderr)
      process.stderr.write(`cannot write the output: ${error.message}\n`);
    process.exit(1);
  });
  return {
    write: (text) => void stream.write(text),
    writeBytes: async (bytes) => {
      if (!stream.write(bytes)) await once(stream, "drain");
    },
    isTerminal: stream.isTTY,
    get columns() {
      return stream.isTTY && stream.columns > 0 ? stream.columns : 80;
    },
    get rows() {
      return stream.rows || undefined;
    },
  };
}

/** Lets the reader of a pipe print the lines that explain a question before the question appears. */
const PIPE_DELAY_MS = 100;

/** Returns the writer of prompts if a user can answer. A secret store's wrapper pipes the output to mask it. */
function openPrompts(): ((text: string) => Promise<void>) | undefined {
  if (!isatty(0)) return undefined;
  if (process.stderr.isTTY) return async (text) => void process.stderr.write(text);
  try {
    const terminal = openSync("/dev/tty", "w");
    return async (text) => {
      await realClock.sleep(PIPE_DELAY_MS, interrupt.signal);
      writeSync(terminal, text);
    };
  } catch {
    return undefined; // The process has no controlling terminal.
  }
}

const showPrompt = openPrompts();

/** Returns "" on Ctrl-C and at the end of the input. */
async function ask(prompt: string): Promise<string> {
  const { createInterface } = await import("node:readline");
  await showPrompt?.(prompt);
  if (interrupt.signal.aborted) return "";
  const lines = createInterface({ input: process.stdin, signal: interrupt.signal });
  const answer = await new Promise<string>((resolve) => {
    lines.once("line", resolve).once("close", () => resolve(""));
  });
  lines.close();
  return answer;
}

const pipeContents = new Map<string, Buffer>();

/** A command may read a path several times, but a pipe such as `<(…)` gives its contents only once. */
async function readPath(path: string): Promise<Buffer> {
  const known = pipeContents.get(path);
  if (known) return known;
  const contents = await readFile(path);
  if ((await stat(path)).isFIFO()) pipeContents.set(path, contents);
  return contents;
}

function enterRawMode(onResize: () => void): () => void {
  process.stdin.setRawMode(true);
  process.stdout.on("resize", onResize);
  return () => {
    process.stdout.off("resize", onResize);
    process.stdin.setRawMode(false);
  };
}

const environment: CliEnvironment = {
  stdout: textOutput(process.stdout),
  stderr: textOutput(process.stderr),
  env: process.env,
  clock: realClock,
  isWindows: process.platform === "win32",
  isMac: process.platform === "darwin",
  folder: process.cwd(),
  interrupt: interrupt.signal,
  readTextFile: async (path) => decodeText(await readPath(path), path),
  readFile: readPath,
  exists: existsSync,
  failOnClosedOutput: () => void (closedOutputCode = BROKEN_PIPE),
  readInput: () => buffer(process.stdin),
  ...(isatty(0)
    ? { terminal: { input: () => process.stdin, enterRawMode } }
    : { streamInput: () => process.stdin }),
  ...(showPrompt && { ask }),
  readSecret: async (prompt) => {
    if (!process.stdin.isTTY) return (await text(process.stdin)).split("\n", 1)[0]?.trim() ?? "";
    const { createInterface } = await import("node:readline/promises");
    const mutedOutput = new Writable({ write: (_chunk, _encoding, done) => done() });
    const lines = createInterface({ input: process.stdin, output: mutedOutput, terminal: true });
    const show = showPrompt ?? (async (text: string) => void process.stderr.write(text));
    try {
      const [answer] = await Promise.all([
        lines.question("", { signal: interrupt.signal }),
        show(prompt),
      ]);
      return answer.trim();
    } finally {
      lines.close();
      await show("\n");
    }
  },
  runProgram: async (program, args, input) => {
    const { runProgram } = await import("../src/cli/client/run-program.ts");
    return runProgram(program, args, input, { env: process.env, signal: interrupt.signal });
  },
};

process.exitCode = await runSkein(process.argv.slice(2), environment);
