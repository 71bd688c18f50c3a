import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Readable, Writable } from "node:stream";
import { testNeeding } from "../../support/requirements.ts";

const MODULE = JSON.stringify(new URL("../../../src/system/real/log.js", import.meta.url).href);
const PRELUDE = `
import { printFatalError, realLog } from ${MODULE};
const log = realLog({ level: "info" });
const write = (from, to) => { for (let at = from; at < to; at++) log.info("x".repeat(100), { count: at }); };
const waitForInput = () => new Promise((resolve) => process.stdin.once("data", resolve));
`;

interface LoggingProcess {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly exit: Promise<number | null>;
  /** Reads stderr until `end` matches or the stream ends. */
  readonly read: (end?: RegExp) => Promise<string>;
}

/** Starts a process that logs to a socket (as under systemd) or a pipe (as with `| tee`). */
function start(script: string, kind: "socket" | "pipe"): LoggingProcess {
  const run = [process.execPath, "--input-type=module", "-e", PRELUDE + script];
  // Node.js connects children with sockets, so a real pipe needs a shell. `cat` starts on demand.
  const relay = ["bash", "-c", '"$@" 2> >(read -r go <&3; exec cat >&2)', "bash", ...run];
  const [program = "", ...args] = kind === "socket" ? run : relay;
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "pipe", "pipe"] });
  const { stdin, stdout, stderr } = child;
  const go = child.stdio[3] as Writable;
  const exit = once(child, "exit").then(([code]) => {
    go.destroy();
    return code as number | null;
  });
  let text = "";
  const read = async (end?: RegExp): Promise<string> => {
    if (kind === "pipe" && text === "") go.write("go\n");
    stderr.setEncoding("utf8");
    for await (const chunk of stderr.iterator({ destroyOnReturn: false })) {
      text += String(chunk);
      if (end?.test(text)) break;
    }
    return text;
  };
  return { stdin, stdout, exit, read };
}

/** Returns the line numbers. A notice of n dropped lines becomes -n. */
function numbersIn(text: string): number[] {
  return text
    .trimEnd()
    .split("\n")
    .map((line) => {
      const { msg, count } = JSON.parse(line) as { msg: string; count: number };
      return msg.startsWith("log lines dropped") ? -count : count;
    });
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

for (const kind of ["socket", "pipe"] as const) {
  const kindTest = kind === "pipe" ? testNeeding("bash") : testNeeding();

  kindTest(`log: a ${kind} that is not read does not block, and the gap is reported`, async (t) => {
    const script = `write(0, 20_000); process.stdout.write("free"); await waitForInput(); write(20_000, 20_010);
      process.exit(0);`;
    const logging = start(script, kind);
    const [output] = (await once(logging.stdout, "data")) as [Buffer];
    t.is(output.toString(), "free");
    // The notice must appear as soon as the buffer drains, without a further log call.
    await logging.read(/dropped.*\n$/);
    logging.stdin.write("go on");
    const numbers = numbersIn(await logging.read());
    const gap = numbers.findIndex((each) => each < 0);
    t.true(gap > 5_000);
    t.deepEqual(numbers.slice(0, gap), upTo(gap));
    t.is(gap - (numbers[gap] ?? 0), 20_000);
    t.deepEqual(numbers.slice(gap + 1), upTo(20_010).slice(20_000));
    t.is(await logging.exit, 0);
  });

  kindTest(
    `log: at exit a slow reader of a ${kind} gets every line and the fatal error`,
    async (t) => {
      const script = `write(0, 5_000); process.stdout.write("ending"); printFatalError("skeind: the reason\\n");
      process.exit(1);`;
      const logging = start(script, kind);
      await once(logging.stdout, "data");
      const lines = (await logging.read()).trimEnd().split("\n");
      t.is(lines.pop(), "skeind: the reason");
      t.deepEqual(numbersIn(lines.join("\n")), upTo(5_000));
      t.is(await logging.exit, 1);
    },
  );

  kindTest(`log: an uncaught exception comes after every line on a ${kind}`, async (t) => {
    const script = `write(0, 5_000); process.stdout.write("ending"); throw new Error("a bug");`;
    const logging = start(script, kind);
    await once(logging.stdout, "data");
    const text = await logging.read();
    const end = text.indexOf("\n", text.lastIndexOf('\n{"level"') + 1);
    t.deepEqual(numbersIn(text.slice(0, end)), upTo(5_000));
    t.regex(text.slice(end), /Error: a bug/);
    t.is(await logging.exit, 1);
  });

  kindTest(`log: an exception reaches a full ${kind} if Node.js cannot print it`, async (t) => {
    const script = `const { closeSync } = await import("node:fs"); write(0, 5_000);
      process.on("exit", () => closeSync(2)); process.stdout.write("ending"); throw new Error("a bug");`;
    const logging = start(script, kind);
    await once(logging.stdout, "data");
    t.regex(await logging.read(), /"count":4999,.*\nError: a bug\n/);
    t.is(await logging.exit, 1);
  });

  kindTest(`log: a ${kind} that is never read does not keep the process from ending`, async (t) => {
    t.is(await start(`write(0, 20_000); process.exit(3);`, kind).exit, 3);
    t.is(await start(`write(0, 20_000); throw new Error("a bug");`, kind).exit, 1);
  });
}
