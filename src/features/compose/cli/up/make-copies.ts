import { messageOf } from "../../../../base/errors.ts";
import { servicePath } from "../../../../cli/client/services.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import { copyVolume } from "../../../volumes/cli/volume-client.ts";
import { withCopy } from "../../core/up/copy-records.ts";
import type { DataCopy } from "../../core/up/data-copies.ts";
import { sourcesOf, sourceText } from "../../core/up/source-changes.ts";
import { withDependencies, type Services } from "../../core/up/order.ts";
import { stopServices } from "../commands/stop-services.ts";
import { isStopped, startedSpec } from "../commands/stopped-spec.ts";
import type { HeldProject } from "../releases/held-project.ts";
import { storageSpecOf } from "./changed-sources.ts";
import { composeNameOf } from "./project-services.ts";
import { isAmong } from "./project-volumes.ts";
import { waitForJobs, applyUnlessChanged } from "./start-service.ts";
import { StackObserver } from "./stack-observer.ts";

const NS_PER_MS = 1e6;

export interface CopyRun {
  readonly held: HeldProject;
  readonly stack: string;
  /** Orders the stops. Empty without files. */
  readonly graph: Services;
  readonly stoppable: readonly Service[];
  /** In nanoseconds. */
  readonly timeout: number | undefined;
}

/** Stops the users of all sources first, so that the copies are of one instant. The rollout starts them again. */
export async function makeCopies(
  context: CommandContext,
  copies: readonly DataCopy[],
  run: CopyRun,
): Promise<void> {
  const { held, stack, graph, stoppable } = run;
  if (copies.length === 0) return;
  const users = stoppable.filter((each) => {
    const sources = sourcesOf(
      stack,
      composeNameOf(stack, each),
      storageSpecOf(each.Spec.TaskTemplate),
    );
    const names = new Set([...sources.values()].map(({ name }) => name));
    return copies.some(({ from }) => isAmong(names, from.name));
  });
  await waitForDependentJobs(context, users, run);
  for (const copy of copies) await record(held, copy, "");
  let hasCopy = false;
  try {
    await stopServices(context, users, { stack, graph });
    for (const copy of copies) {
      await held.confirm();
      const fingerprint = await transfer(context, copy);
      hasCopy = true;
      await record(held, copy, fingerprint);
    }
  } catch (error) {
    const { aborted } = context.interrupt;
    // New writes would make a finished copy outdated.
    const isRunning =
      users.length === 0 ||
      (!hasCopy &&
        !aborted &&
        (await restart(context, held, users).then(
          () => true,
          () => false,
        )));
    const advice = isRunning
      ? ""
      : ', or "skein compose start" to run the stopped services as before';
    throw new ExitError(
      `${aborted ? "" : `cannot copy the data: ${messageOf(error)}\n`}The original is unchanged. Run "skein up" again to finish${advice}`,
      aborted ? EXIT.interrupted : EXIT.failed,
      { cause: error },
    );
  }
}

/** A migration must not lose its database halfway. */
export async function waitForDependentJobs(
  context: CommandContext,
  users: readonly Service[],
  { stack, graph, timeout = Infinity }: CopyRun,
): Promise<void> {
  const observer = new StackObserver(context.client, stack);
  const dependents = [...(await observer.all()).values()].filter(({ service }) => {
    const key = composeNameOf(stack, service);
    const needed = withDependencies(graph, graph.has(key) ? [key] : []);
    return users.some((each) => each.ID === service.ID || needed.has(composeNameOf(stack, each)));
  });
  await waitForJobs(
    context,
    observer,
    dependents,
    context.clock.monotonicMs() + timeout / NS_PER_MS,
  );
}

function record(held: HeldProject, copy: DataCopy, fingerprint: string): Promise<void> {
  return held.update({ copies: withCopy(held.record?.copies ?? [], copy, fingerprint) });
}

/** Returns the source's fingerprint. */
async function transfer(
  { client, stdout, stderr, clock }: CommandContext,
  { from, to, nodeId: node }: DataCopy,
): Promise<string> {
  stdout.write(
    `${escapeForTerminal(stdout, `Copying ${sourceText(from)} to ${sourceText(to)}. The original stays`)}\n`,
  );
  const bar = new TransferBar(stderr, clock);
  const labels = JSON.stringify(to.mount.volumeOptions?.labels ?? {});
  const { fingerprint } = await copyVolume(
    client,
    from.name,
    { target: to.name, path: to.path, node, labels },
    (each) => bar.show(each.copiedBytes, each.totalBytes),
  ).finally(() => bar.erase());
  return fingerprint;
}

export async function restart(
  context: CommandContext,
  held: HeldProject,
  users: readonly Service[],
): Promise<void> {
  await held.confirm();
  for (const { ID: id, Spec: spec } of users.filter((each) => !isStopped(each.Spec))) {
    const current = await context.client.get<Service>(servicePath(id));
    context.stdout.write(`Starting service ${spec.Name ?? id} as before\n`);
    await applyUnlessChanged(context, {
      spec: startedSpec(current.Spec),
      current,
      isSame: false,
      headers: {},
    });
  }
}
