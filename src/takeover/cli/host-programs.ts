import { createInterface } from "node:readline";
import { messageOf } from "../../base/errors.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { parseSshLogin } from "../../cli/client/remote/ssh.ts";
import { startProgram } from "../../cli/client/run-program.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import { EXIT, ExitError } from "../../cli/exit.ts";

export const DEFAULT_LOGIN = "root@{address}";
/** A dead connection ends after three unanswered probes. */
const KEEP_ALIVE = ["-o", "ServerAliveInterval=20"];

export interface SwarmHost {
  readonly NodeID: string;
  readonly Hostname: string;
  readonly Address: string;
  readonly Role: string;
  readonly IsLocal: boolean;
  readonly IsUnfinished?: boolean;
}

/** Checks the value of `--ssh`. */
export function parseLogin(login: string): Result<string, string> {
  const hasPlaceholder = /\{(address|hostname)\}/.test(login);
  return hasPlaceholder && loginArgs(login, { Hostname: "host", Address: "192.0.2.1" }).ok
    ? ok(login)
    : err('use "[USER@]HOST[:PORT]", with {address} or {hostname} in HOST');
}

/** A node chooses its own host name, so the result is parsed again for each host. */
export function loginArgs(
  login: string,
  { Hostname, Address }: Pick<SwarmHost, "Hostname" | "Address">,
): Result<readonly string[], string> {
  const address = Address.includes(":") ? `[${Address}]` : Address;
  const text = login.replace(/\{(address|hostname)\}/g, (_, name) =>
    name === "address" ? address : Hostname,
  );
  const target = parseSshLogin(`ssh://${text}`);
  return target.ok && !text.includes("/")
    ? ok(target.value.args)
    : err(`${JSON.stringify(text)} is not an SSH host`);
}

/** Runs commands as root on other hosts, and the operator's commands on this one. */
export class HostPrograms {
  readonly #context: CommandContext;
  readonly #login: string;

  constructor(context: CommandContext, login: string) {
    this.#context = context;
    this.#login = login;
  }

  /** Shows the output of `skein ARGS` on the host. No argument may need quotes. */
  skein(host: SwarmHost, args: readonly string[]): Promise<void> {
    const command = `skein ${args.join(" ")}`;
    return this.#show(host, `"${command}"`, "ssh", this.#sshArgs(host, command));
  }

  /** Returns the node IDs that the host's skeind and engine report. Fails unless both answer. */
  async nodeIds(host: SwarmHost): Promise<readonly string[]> {
    const script = ["skein", "docker"].map((cli) => `${cli} info --format {{.Swarm.NodeID}}`);
    const { exitCode, stdout, stderr } = await this.#context
      .runProgram("ssh", this.#sshArgs(host, script.join(" && ")), "")
      .catch((error: unknown) => this.#cannotStart("ssh", error));
    if (exitCode !== 0) refuse(`${host.Hostname}: ${stderr.trim() || `exit status ${exitCode}`}`);
    // A login script may print other lines.
    return stdout.split("\n").filter((line) => /^[0-9a-z]{25}$/.test(line));
  }

  /** The host is passed in the environment, because a shell must not interpret its name. */
  async hook(host: SwarmHost, flag: string, script: string | undefined): Promise<void> {
    if (script === undefined) return;
    await this.#show(host, `the command of ${flag}`, "sh", ["-c", script], {
      NODE_ID: host.NodeID,
      NODE_HOSTNAME: host.Hostname,
      NODE_ADDRESS: host.Address,
      NODE_ROLE: host.Role,
    });
  }

  /** `script` has no single quote. The remote user's shell need not be a POSIX shell. */
  #sshArgs(host: SwarmHost, script: string): readonly string[] {
    const login = loginArgs(this.#login, host);
    if (!login.ok) refuse(`${host.Hostname}: ${login.error}`);
    const asRoot = '[ "$(id -u)" = 0 ] && exec sh -c "$0"; exec sudo -n sh -c "$0"';
    return [...KEEP_ALIVE, ...login.value, `sh -c '${asRoot}' '${script}'`];
  }

  async #show(
    { Hostname }: SwarmHost,
    what: string,
    program: string,
    args: readonly string[],
    variables: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const { env, interrupt: signal, stdout, stderr } = this.#context;
    const child = startProgram(program, args, { env: { ...env, ...variables }, signal });
    child.stdin.end();
    createInterface(child.stdout).on("line", (line) => stdout.write(`${Hostname} | ${line}\n`));
    createInterface(child.stderr).on("line", (line) => stderr.write(`${Hostname} | ${line}\n`));
    const end = await child.ended.catch((error: unknown) => this.#cannotStart(program, error));
    if (end.exitCode !== 0)
      refuse(`${Hostname}: ${what} ended with ${end.signal ?? `status ${end.exitCode}`}`);
  }

  #cannotStart(program: string, error: unknown): never {
    if (this.#context.interrupt.aborted) throw new ExitError("", EXIT.interrupted);
    refuse(`cannot run ${program}: ${messageOf(error)}`);
  }
}
