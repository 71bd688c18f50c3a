import { spawn } from "node:child_process";

export interface RunOptions {
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** SIGKILL after this long. */
  readonly timeoutMs?: number;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Returns the search path without npm's directories, where a package's `nft` could shadow the real
 * one. The test runner sets RIG_PROGRAMS to a directory whose programs replace the machine's.
 */
export function programDirectories(): readonly string[] {
  const inheritedPath = (process.env["PATH"] ?? "").split(":");
  const withoutNpm = inheritedPath.filter((directory) => !directory.includes("node_modules"));
  const replacements = process.env["RIG_PROGRAMS"]?.split(":") ?? [];
  return [...new Set([...replacements, ...SYSTEM_PATH.split(":"), ...withoutNpm])];
}

export function environment(extra: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv {
  return { ...process.env, PATH: programDirectories().join(":"), ...extra };
}

/** Runs a program and returns its exit code and output, even if it fails. */
export function attempt(argv: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  const [program = "", ...args] = argv;
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      env: environment(options.env),
      cwd: options.cwd,
      stdio: ["pipe", "pipe", "pipe"],
      killSignal: "SIGKILL",
      timeout: options.timeoutMs ?? 120_000,
    });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    child.once("error", reject);
    child.once("close", (code, signal) => {
      resolve({ code: code ?? 128, stdout, stderr: signal ? `${stderr}[${signal}]` : stderr });
    });
    // Ignore EPIPE from a program that does not read its input. The exit code reports failures.
    child.stdin.on("error", () => undefined);
    child.stdin.end(options.input ?? "");
  });
}

/** Runs a program and returns its output without trailing whitespace. Throws if it fails. */
export async function run(argv: readonly string[], options: RunOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await attempt(argv, options);
  if (code === 0) return stdout.trimEnd();
  throw new Error(`${argv.join(" ")}: exit ${code}: ${stderr.trim() || stdout.trim()}`);
}

/** Longest pause that a slow poll causes. */
const MAX_BACKOFF_MS = 250;

/**
 * Polls `done` until it is true. Throws after `withinMs`, quoting `what`. It pauses for `everyMs`,
 * or for as long as the poll took, so that polling does not starve the processes it waits for.
 */
export async function until(
  what: string,
  done: () => boolean | Promise<boolean>,
  { withinMs = 60_000, everyMs = 25 }: { withinMs?: number; everyMs?: number } = {},
): Promise<void> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    const startMs = performance.now();
    if (await done()) return;
    if (performance.now() > deadline) throw new Error(`Not within ${withinMs} ms: ${what}`);
    const backoffMs = Math.min(performance.now() - startMs, MAX_BACKOFF_MS);
    await new Promise((resolve) => setTimeout(resolve, Math.max(everyMs, backoffMs)));
  }
}
