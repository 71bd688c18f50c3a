import { servicePath } from "../../../../cli/client/services.ts";
import { defineCommand, refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { switchFlag } from "../../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../../cli/flags/parse-flags.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import { locateProject } from "../files/locate-project.ts";
import { PROJECT_FLAGS } from "../project/project-flags.ts";
import {
  PROCESS_FLAGS,
  connectionLost,
  openStreams,
  relayStreams,
  resize,
  streamsOf,
} from "./attach.ts";
import { INDEX_FLAG, containerIdOf, runningTasks, serviceOrOneOff } from "../project/containers.ts";
import { passedVariables } from "./passed-variables.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { endTrial } from "../project/project-client.ts";

/** An engine can close the output shortly before it records the exit code. */
const EXIT_POLLS = 20;
const POLL_MS = 100;

const FLAGS = {
  ...PROCESS_FLAGS,
  index: INDEX_FLAG,
  privileged: switchFlag("privileged", "Give the command all capabilities"),
} as const;

const SHARED = {
  name: "exec",
  usage: "[OPTIONS] SERVICE COMMAND [ARG...]",
  summary: "Run a command in a running task of a service",
  details: "The task may be on any node. Exits with the command's exit code.",
  arity: { least: 2, most: Infinity },
  interspersed: false,
};

export const composeExec = defineCommand({
  ...SHARED,
  examples: [
    ["skein compose exec db psql -U postgres", "Open a prompt"],
    ["skein compose exec --index 2 web env", "Use the second replica"],
  ],
  seeAlso: ["skein compose run   use a new container"],
  flags: { ...PROJECT_FLAGS, ...FLAGS },
  run: async (context, flags, [key = "", ...command]) => {
    const service = await serviceOrOneOff(context, flags, key);
    const env = flags.env
      ? passedVariables(flags.env, (await locateProject(context, flags)).lookup)
      : [];
    await execute(context, service, { ...flags, env }, command);
  },
});

export const exec = defineCommand({
  ...SHARED,
  examples: [
    ["skein exec web sh", "Open a shell"],
    ["skein exec --index 2 web env", "Use the second replica"],
  ],
  seeAlso: ["skein compose exec   select the project with -p or -f"],
  shortNames: { of: "service", in: "first" },
  flags: FLAGS,
  run: async (context, flags, [name = "", ...command]) => {
    const service = await context.client.get<Service>(servicePath(name));
    const env = passedVariables(flags.env, (each) => ownValue(context.env, each));
    await execute(context, service, { ...flags, env }, command);
  },
});

async function execute(
  context: CommandContext,
  service: Service,
  flags: FlagValues<typeof FLAGS>,
  words: readonly string[],
): Promise<void> {
  const { client, stdout } = context;
  const command = words[0] === "--" ? words.slice(1) : words;
  if (command.length === 0) refuse("the command is missing: add it after --");
  const container = containerIdOf((await runningTasks(context, service, flags.index))[0]);
  const stack = service.Spec.Labels?.[STACK_LABEL];
  // The command may migrate the data, after which the old version must not return.
  if (stack !== undefined && LABELS.composeService.isSet(service.Spec.Labels))
    await endTrial(client, stack);
  const streams = streamsOf(context, flags);
  const { detach = false } = flags;
  const tty = streams.hasTty && { Tty: true, ConsoleSize: [stdout.rows ?? 24, stdout.columns] };
  const { Id: id } = await client.post<{ Id: string }>(`/containers/${container}/exec`, {
    Cmd: command,
    Env: flags.env ?? [],
    User: flags.user ?? "",
    WorkingDir: flags.workdir ?? "",
    Privileged: flags.privileged ?? false,
    AttachStdin: streams.hasInput,
    AttachStdout: !detach,
    AttachStderr: !detach,
    ...tty,
  });
  const target = `/exec/${id}`;
  if (detach) return client.post(`${target}/start`, { Detach: true });
  const opened = await openStreams(context, streams, `${target}/start`, { ...tty });
  // Engines before API 1.42 ignore ConsoleSize.
  if (streams.hasTty) void resize(context, target);
  await relayStreams(context, streams, opened, target);
  const code = await exitCodeOf(context, target);
  if (code !== 0) throw new ExitError("", code);
}

async function exitCodeOf(context: CommandContext, target: string): Promise<number> {
  const { client, clock, interrupt } = context;
  for (let count = 0; count < EXIT_POLLS; count++) {
    const state = await client.get<{ Running: boolean; ExitCode: number | null }>(`${target}/json`);
    if (!state.Running && state.ExitCode !== null) return state.ExitCode;
    await clock.sleep(POLL_MS, interrupt);
  }
  throw connectionLost();
}
