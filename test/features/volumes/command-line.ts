import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import type { CliEnvironment } from "../../../src/cli/cli-environment.ts";
import { runSkein } from "../../../src/commands/program.ts";
import { SerialQueue } from "../../../src/system/async/serial-queue.ts";
import type { Channel } from "../../../src/system/rpc.ts";
import { ApiScene } from "../../api/support/api-scene.ts";
import { inProcessCli, type RunOptions } from "../../cli/run-in-process.ts";
import type { SimCluster } from "../../simulator/cluster.ts";

/** Turns of the event loop after which the client and the API only wait for the cluster. */
const IDLE_TURNS = 30;
/** Virtual time before each call, so that a command that polls sees progress. */
const CALL_MS = 100;

export const ARCHIVE = "archived rows";

/**
 * Runs a command through the real client and HTTP API on a simulated cluster, and returns its output.
 * Its input is `ARCHIVE`, and it gets "y" for any question, or `answer`. A script has an undefined one.
 */
export async function runLine(
  cluster: Pick<SimCluster, "sim" | "managers">,
  line: string,
  options: {
    readonly onQuestion?: () => void;
    readonly answer?: string | undefined;
    readonly isTerminal?: boolean;
  } = {},
): Promise<string> {
  const { onQuestion, answer } = { answer: "y", ...options };
  const cli = inProcessCli({
    input: answer ?? "",
    columns: 500,
    isTerminal: options.isTerminal ?? false,
  });
  const unattended = { ...cli };
  delete unattended.ask;
  const streamInput = () => Readable.from([Buffer.from(ARCHIVE)]);
  const ask = (prompt: string): Promise<string> => {
    onQuestion?.();
    return cli.ask!(prompt);
  };
  const code = await runClient(cluster, line.split(" ").slice(1), {
    ...unattended,
    streamInput,
    ...(answer !== undefined && { ask }),
  });
  if (code !== 0) throw new Error(`${line}: ${cli.stderr.text}`);
  return cli.stdout.text + cli.stderr.text;
}

/** Like `runLine`, but `line` has no program name, and the result is "<exit code>: <output>". */
export async function outcomeOf(
  cluster: Pick<SimCluster, "sim" | "managers">,
  line: string,
  options: RunOptions,
): Promise<string> {
  const cli = inProcessCli(options);
  const code = await runClient(cluster, line.split(" "), cli);
  return `${code}: ${cli.stdout.text}${cli.stderr.text}`;
}

async function runClient(
  cluster: Pick<SimCluster, "sim" | "managers">,
  args: readonly string[],
  cli: CliEnvironment,
): Promise<number> {
  const queue = new SerialQueue();
  await using _ = { [Symbol.asyncDispose]: () => seal(queue) };
  await using api = await ApiScene.managing();
  api.node.control = () => steppingChannel(cluster, queue);
  const env = { ...cli.env, SKEIN_HOST: `unix://${api.socket}` };
  const code = await runSkein(args, { ...cli, env });
  await untilSettled(queue);
  return code;
}

/**
 * Closing the API can cause calls, such as a lock's release. Those finish, and later ones never
 * start: they would run the simulation while the test uses it.
 */
async function seal(queue: SerialQueue): Promise<void> {
  await untilSettled(queue);
  await new Promise<void>((onSealed) => void queue.run(() => new Promise(() => onSealed())));
}

/** A new host needs SSH, so simulations take the alternative that the advice names. */
export function withoutNewHost(command: string): string {
  return command.replace(/node replace (\S+) root@HOST/, "node rm $1");
}

/** A file operation, such as a lazy import, takes any number of turns, and further requests may follow it. */
async function untilIdle(): Promise<void> {
  const usesFiles = (): boolean =>
    process.getActiveResourcesInfo().some((kind) => /^(FSReq|CloseReq)/.test(kind));
  for (let turns = 0; turns < IDLE_TURNS; turns = usesFiles() ? 0 : turns + 1) await setImmediate();
}

/** A command that fails can leave requests in progress, and each may make further calls. */
export async function untilSettled(queue: SerialQueue): Promise<void> {
  do {
    await queue.idle();
    await untilIdle();
  } while (queue.isBusy);
}

/** Real I/O must not overlap with the simulation, which therefore runs only during a call. */
export function steppingChannel(
  cluster: Pick<SimCluster, "sim" | "managers">,
  queue: SerialQueue,
  channel = cluster.managers[0]!.control(),
  callMs = CALL_MS,
): Channel {
  const step = <T>(call: () => Promise<T>): Promise<T> =>
    queue.run(async () => {
      await untilIdle();
      await cluster.sim.advance(callMs);
      return cluster.sim.finish(call());
    });
  return {
    unary: (...call) => step(() => channel.unary(...call)),
    async *serverStream(...call) {
      const messages: never[] = [];
      try {
        await step(async () => {
          for await (const message of channel.serverStream(...call))
            messages.push(message as never);
        });
      } finally {
        yield* messages;
      }
    },
    clientStream(...call) {
      const stream = channel.clientStream(...call);
      return {
        send: (message) => step(() => stream.send(message)),
        finish: () => step(() => stream.finish()),
      };
    },
    close: () => undefined,
  };
}
