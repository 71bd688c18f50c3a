import { Agent, type ClientRequest } from "node:http";
import { platform } from "node:os";
import { Duplex } from "node:stream";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import type { CliEnvironment } from "../../cli-environment.ts";
import { DEFAULT_HOST } from "../host.ts";
import { startProgram } from "../run-program.ts";

/** No part may look like an option of ssh, or mean anything to the remote shell. */
const SSH_HOST =
  /^ssh:\/\/(?:(\w[\w.@-]*)@)?(?:\[([\da-fA-F:.]+)\]|(\w[\w.-]*))(?::(\d{1,5}))?(?:(\/[\w./-]+)|\/)?$/;
const MAX_STDERR_LENGTH = 2000;
const NO_CLIENT = "Is an SSH client installed?";
/** A terminal sends Ctrl-C to `ssh` too, but the command still needs the connection to clean up. */
const UNINTERRUPTED = `command -v ssh >/dev/null || { echo 'ssh not found. ${NO_CLIENT}' >&2; exit 1; }
trap '' INT; exec ssh "$@"`;

export interface SshTarget {
  /** Socket on the remote machine. */
  readonly path: string;
  readonly args: readonly string[];
}

/** The remote `docker` relays the connection to the socket, so any version of skeind works. */
export function parseSshHost(text: string): Result<SshTarget, string> {
  const login = parseSshLogin(text);
  if (!login.ok) return login;
  const { path, args } = login.value;
  return ok({ path, args: [...args, `docker --host unix://${path} system dial-stdio`] });
}

/** Returns the arguments of `ssh` that precede the remote command. */
export function parseSshLogin(text: string): Result<SshTarget, string> {
  const [, user, ipv6, name, port, path = DEFAULT_HOST.slice("unix://".length)] =
    SSH_HOST.exec(text) ?? [];
  const hostname = ipv6 ?? name;
  if (hostname === undefined || Number(port ?? 1) > 65535) {
    // The address is not quoted, because it may contain a password.
    return err('invalid SSH host: use "ssh://[USER@]HOST[:PORT][/SOCKET]", without a password');
  }
  const args = [
    // ssh refuses a command if the user's configuration has one too, such as tmux.
    ...["-T", "-oConnectTimeout=30", "-oRemoteCommand=none"],
    ...(user === undefined ? [] : ["-l", user]),
    ...(port === undefined ? [] : ["-p", port]),
    ...["--", hostname],
  ];
  return ok({ path, args });
}

/** HTTP agent that runs one `ssh` process for each connection. */
export class SshAgent extends Agent {
  readonly #host: string;
  readonly #args: readonly string[];
  readonly #env: CliEnvironment["env"];

  constructor(
    host: string,
    args: readonly string[],
    env: CliEnvironment["env"],
    keepAlive: boolean,
  ) {
    super({ keepAlive, maxSockets: 4 });
    this.#host = host;
    this.#args = args;
    this.#env = env;
  }

  override createConnection(): Duplex {
    const options = { env: this.#env };
    const child =
      platform() === "win32"
        ? startProgram("ssh", this.#args, options)
        : startProgram("/bin/sh", ["-c", UNINTERRUPTED, "ssh", ...this.#args], options);
    const connection = new Duplex({
      allowHalfOpen: false,
      read: () => void child.stdout.resume(),
      write: (chunk: Buffer, _encoding, done) => void child.stdin.write(chunk, () => done()),
      final: (done) => {
        child.stdin.end(); // It would never call back if ssh has exited.
        done();
      },
      destroy: (error, done) => {
        child.kill();
        for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
        done(error);
      },
    });
    const fail = (cause: string): void => {
      const message = `Cannot connect to the Skein daemon at ${this.#host}: ${cause}`;
      connection.destroy(new OperationalError("unavailable", message));
    };
    let stderr = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr = (stderr + text).slice(-MAX_STDERR_LENGTH);
    });
    child.stdout.on("data", (chunk: Buffer) => {
      if (!connection.push(chunk)) child.stdout.pause();
    });
    child.ended.then(
      ({ exitCode }) => {
        if (exitCode === 0) connection.push(null);
        else fail(stderr.trim() || "ssh ended without a message");
      },
      (error: unknown) => fail(`${messageOf(error)}. ${NO_CLIENT}`),
    );
    return connection;
  }

  // The inherited versions of these two methods need a TCP socket.
  override keepSocketAlive(): boolean {
    return true;
  }

  override reuseSocket(connection: Duplex, request: ClientRequest): void {
    connection.removeAllListeners("error"); // The pool adds a listener whenever it is idle.
    request.reusedSocket = true;
  }
}
