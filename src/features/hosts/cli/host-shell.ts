import { mkdtemp, rm } from "node:fs/promises";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { assert } from "../../../base/assert.ts";
import { messageOf } from "../../../base/errors.ts";
import type { ProgramResult, TextOutput } from "../../../cli/cli-environment.ts";
import { EngineClient } from "../../../cli/client/client.ts";
import { DEFAULT_HOST } from "../../../cli/client/host.ts";
import { SshLogin } from "../../../cli/client/remote/ssh-login.ts";
import { startProgram } from "../../../cli/client/run-program.ts";
import { orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import { EXIT, ExitError } from "../../../cli/exit.ts";
import { PROBE_SCRIPT, parseFacts, type HostFacts } from "../core/host-facts.ts";
import { sshArgsOf } from "./logins.ts";

/** A dead connection ends after three unanswered probes. */
const KEEP_ALIVE = ["-o", "ServerAliveInterval=20"];
/** For a host that may be off. */
export const SHORT_CONNECT = ["-oConnectTimeout=10"];
export const SSH_FAILED = 255;
const MAX_OUTPUT_LENGTH = 1 << 20;
/** sudo removes SSH_CONNECTION from the environment. */
const AS_ROOT =
  '[ "$(id -u)" = 0 ] && exec sh -c "$0" sh "$SSH_CONNECTION"; exec sudo -n sh -c "$0" sh "$SSH_CONNECTION"';
/** Root's own Docker context must not redirect a command to another host. */
const OWN_DAEMONS = `export SKEIN_HOST=\${SKEIN_HOST:-${DEFAULT_HOST}} DOCKER_CONTEXT=default;`;

interface RunOptions {
  readonly input?: string | AsyncIterable<Uint8Array>;
  readonly variables?: Readonly<Record<string, string>>;
  readonly isShown?: boolean;
}

/** Without `login`, the host is this machine. */
export type OpenShell = (
  name: string,
  login: string | undefined,
  sshOptions?: readonly string[],
) => HostShell;

/**
 * Runs `work` with shells that share one connection per host: a key may ask for a touch at each
 * login, and `ufw limit` blocks the sixth in 30 s.
 */
export async function withShells(
  context: CommandContext,
  work: (open: OpenShell) => Promise<void>,
): Promise<void> {
  // Windows cannot share connections. macOS's own temporary path is too long for a socket.
  const folder = context.isWindows ? "" : await mkdtemp("/tmp/skein-ssh-").catch(() => "");
  const shells: HostShell[] = [];
  const paths = new Map<string | undefined, string>();
  try {
    await work((name, login, sshOptions = []) => {
      const path = paths.get(login) ?? `${folder}/${paths.size}`;
      paths.set(login, path);
      const sharing = ["ControlMaster=auto", `ControlPath=${path}`, "ControlPersist=30"];
      const options = folder ? sharing.flatMap((option) => ["-o", option]) : [];
      const shell = new HostShell(context, name, login, [...sshOptions, ...KEEP_ALIVE, ...options]);
      shells.push(shell);
      return shell;
    });
  } finally {
    for (const shell of shells) shell.close();
    if (folder) await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Runs scripts as root on one host. The user's shell there need not be a POSIX shell, so a script
 * has no single quote or backslash, and its line breaks count as spaces.
 */
export class HostShell {
  readonly name: string;
  readonly #context: CommandContext;
  readonly login: string | undefined;
  readonly #options: readonly string[];
  #client: EngineClient | undefined;

  constructor(
    context: CommandContext,
    name: string,
    login: string | undefined,
    options: readonly string[],
  ) {
    this.name = name;
    this.#context = context;
    this.login = login;
    this.#options = options;
  }

  /** A client of the host's skeind. Unlike a command line, a request may contain a token. */
  get client(): EngineClient {
    if (this.#client) return this.#client;
    const text = `ssh://${this.login ?? this.name}`;
    const args = this.#args('exec docker --host "$SKEIN_HOST" system dial-stdio');
    const login = new SshLogin(text, args, this.#context);
    const address = { kind: "unix", path: DEFAULT_HOST, text } as const;
    this.#client = new EngineClient(address, this.#context.interrupt, undefined, (keepAlive) =>
      login.agent(keepAlive),
    );
    return this.#client;
  }

  say(line: string, output: TextOutput = this.#context.stdout): void {
    output.write(`${this.name} | ${line}\n`);
  }

  /** Fails with advice if the login or sudo does. */
  async probe(): Promise<HostFacts> {
    const { exitCode, stdout, stderr } = await this.attempt(PROBE_SCRIPT);
    const facts = parseFacts(stdout);
    if (exitCode === 0 && facts.hostname !== "") return facts;
    const cause = (stderr.trim() || stdout.trim() || `exit status ${exitCode}`).replaceAll(
      "\r",
      "",
    );
    const advice =
      exitCode === SSH_FAILED
        ? `Check the name, the port and your key, until 'ssh ssh://${this.login ?? ""}' works.`
        : "Log in to a Linux host as root, or allow sudo without a password: put 'USER ALL=(ALL) NOPASSWD: ALL' into /etc/sudoers.d/skein.";
    return refuse(`${this.name}: ${cause}\n  ${advice}`);
  }

  /** Returns the host's address on its route to `target`, if it has one. */
  async sourceAddress(target: string): Promise<string | undefined> {
    const { stdout } = await this.attempt('ip -o route get to "$(cat)"', { input: target });
    return / src (\S+)/.exec(stdout)?.[1];
  }

  attempt(script: string, options: RunOptions = {}): Promise<ProgramResult> {
    return this.#spawn(this.login === undefined ? "sh" : "ssh", this.#args(script), options);
  }

  /** Shows the script's output. `what` names it in the error. */
  async run(what: string, script: string, input: RunOptions["input"] = ""): Promise<void> {
    this.#check(what, await this.attempt(script, { input, isShown: true }));
  }

  /** Runs `skein ARGS`. The arguments may come from another node, so they must need no quotes. */
  async skein(
    args: readonly string[],
    advise?: (output: string) => readonly string[],
  ): Promise<void> {
    const command = `skein ${args.join(" ")}`;
    if (/[^\w .:=[\]-]/.test(command))
      refuse(`${this.name}: cannot run ${JSON.stringify(command)}`);
    const result = await this.attempt(`set -f; ${command}`, { isShown: true });
    this.#check(`"${command}"`, result, advise?.(result.stdout));
  }

  /** Runs the operator's command on this machine. */
  async hook(
    flag: string,
    script: string | undefined,
    variables: Readonly<Record<string, string>>,
  ): Promise<void> {
    if (script === undefined) return;
    const result = await this.#spawn("sh", ["-c", script], { variables, isShown: true });
    this.#check(`the command of ${flag}`, result);
  }

  close(): void {
    this.#client?.close();
  }

  #check(what: string, { exitCode }: ProgramResult, advice: readonly string[] = []): void {
    if (exitCode !== 0)
      refuse([`${this.name}: ${what} ended with status ${exitCode}`, ...advice].join("\n"));
  }

  #args(script: string): readonly string[] {
    assert(!/['\\]/.test(script), "a script has no single quote or backslash");
    const line = `${OWN_DAEMONS} ${script.replace(/\n */g, " ")}`;
    if (this.login === undefined) return ["-c", AS_ROOT, line];
    return [...this.#options, ...orRefuse(sshArgsOf(this.login)), `sh -c '${AS_ROOT}' '${line}'`];
  }

  async #spawn(
    program: string,
    args: readonly string[],
    { input = "", variables, isShown = false }: RunOptions,
  ): Promise<ProgramResult> {
    const { env, interrupt: signal } = this.#context;
    const child = startProgram(program, args, { env: { ...env, ...variables }, signal });
    const source = Readable.from(input).on("error", child.kill);
    source.pipe(child.stdin);
    const output = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const) {
      createInterface(child[stream]).on("line", (line) => {
        if (isShown) this.say(line, this.#context[stream]);
        if (output[stream].length < MAX_OUTPUT_LENGTH) output[stream] += `${line}\n`;
      });
    }
    try {
      return { exitCode: (await child.ended).exitCode, ...output };
    } catch (error) {
      if (signal.aborted) throw new ExitError("", EXIT.interrupted);
      return refuse(`cannot run ${program}: ${messageOf(error)}`);
    } finally {
      // The shared connection keeps the pipes of a killed ssh open.
      for (const stream of [source, child.stdin, child.stdout, child.stderr]) stream.destroy();
    }
  }
}
