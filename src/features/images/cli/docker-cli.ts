import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable, type Duplex } from "node:stream";
import { OperationalError } from "../../../base/errors.ts";
import { startProgram } from "../../../cli/client/run-program.ts";
import type { CommandContext } from "../../../cli/command.ts";

/** They would override `--host`, or make the program speak TLS to a plain socket. */
const CONNECTION_VARIABLES = ["DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY"];

export interface DockerCall {
  readonly args: readonly string[];
  /** Without it, the program chooses its engine as usual. */
  readonly host?: string;
  /** Ignores `DOCKER_HOST` if it names the cluster. */
  readonly isOwnEngine?: boolean;
  /** Discards progress and errors. */
  readonly isQuiet?: boolean;
  readonly input?: string | AsyncIterable<Uint8Array>;
  readonly env?: Readonly<Record<string, string>>;
  readonly folder?: string;
}

export interface DockerProcess {
  readonly stdout: Readable;
  /** Rejects if the program cannot be started, or the user interrupts the command. */
  readonly exitCode: Promise<number>;
}

/** Starts the `docker` program. Its progress and errors go to stderr. */
export function startDocker(
  { client, env: inherited, stderr, interrupt, folder: cwd }: CommandContext,
  { args, host, isOwnEngine = false, isQuiet = false, input = "", env, folder = cwd }: DockerCall,
): DockerProcess {
  const isRedirected =
    host !== undefined || (isOwnEngine && inherited["DOCKER_HOST"] === client.host);
  const kept = Object.entries(inherited).filter(
    ([name]) => !isRedirected || !CONNECTION_VARIABLES.includes(name),
  );
  const hostArgs = host === undefined ? [] : ["--host", host];
  const child = startProgram("docker", [...hostArgs, ...args], {
    cwd: folder,
    env: { ...Object.fromEntries(kept), ...env },
    signal: interrupt,
    // The builder draws its progress only on the terminal itself.
    stderr: isQuiet ? "ignore" : stderr.isTerminal ? "inherit" : "pipe",
  });
  Readable.from(input).on("error", child.kill).pipe(child.stdin);
  child.stderr.setEncoding("utf8").on("data", (text: string) => stderr.write(text));
  const exitCode = child.ended.then(
    (end) => end.exitCode,
    (cause: unknown) => {
      if (interrupt.aborted) throw new OperationalError("cancelled", "Interrupted", { cause });
      throw new OperationalError("notFound", 'Cannot run "docker": install Docker\'s CLI', {
        cause,
      });
    },
  );
  return { stdout: child.stdout, exitCode };
}

/**
 * Calls `work` with an address at which `docker` reaches the daemon of this command. SSH and TLS are
 * relayed through a private socket, so that both programs use the same settings.
 */
export async function withDockerHost<T>(
  { client }: Pick<CommandContext, "client">,
  work: (host: string) => Promise<T>,
): Promise<T> {
  if (client.hasToken) {
    throw new OperationalError(
      "failedPrecondition",
      "Cannot build with SKEIN_TOKEN, because the builder would not send it to the manager",
    );
  }
  // Through a socket, `docker` sends a host name that a plain TCP port refuses.
  if (client.isDirect) return work(client.host);
  const directory = await mkdtemp(join(tmpdir(), "skein-"));
  const open = new Set<Duplex>();
  const server = createServer({ allowHalfOpen: true }, (local) => {
    const remote = client.connect();
    for (const [from, to] of [
      [local, remote],
      [remote, local],
    ] as const) {
      open.add(from);
      from.on("error", () => to.destroy()).on("close", () => open.delete(from));
      from.pipe(to);
    }
  });
  try {
    const path = join(directory, "docker.sock");
    await once(server.listen(path), "listening");
    return await work(`unix://${path}`);
  } finally {
    server.close();
    for (const connection of open) connection.destroy();
    await rm(directory, { recursive: true, force: true });
  }
}
