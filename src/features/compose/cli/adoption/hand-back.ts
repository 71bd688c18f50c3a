import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import {
  makeConvertRequest,
  makeCutoverService,
  type ComposeContainer,
} from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import { changeLabels, pause } from "../../../proxy/cli/proxy-switch.ts";
import { awaitedBy } from "../../core/up/cutover-rules.ts";
import type { Project } from "../files/read-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { requireCutovers, runCutover, type DataStep } from "../rollout/watch-cutover.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { removeProject } from "../down/down-project.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { otherUserOf } from "../project/project-volumes.ts";
import {
  dataText,
  isPooled,
  readProjectStorage,
  type ProjectData,
} from "../project/project-data.ts";
import { allDependencies } from "../rollout/plan-up.ts";
import { networksOf } from "../stack/remove-stack.ts";
import { withProject } from "../project/project-lock.ts";
import { recordRemoval } from "../project/former-specs.ts";

const PROXY_END_MS = 120_000;

export interface HandBack {
  readonly stack: string;
  readonly project?: Project | undefined;
  readonly nodeId: string;
  readonly host: string;
  readonly containers: readonly ComposeContainer[];
  /** Disables the proxy, so that Compose can publish its ports. */
  readonly freesProxy: boolean;
  /** Starts the project under Compose. */
  readonly command: string;
}

/**
 * Puts the project's data where Compose expects it on one host, with one stop, and removes the services.
 * Returns the last step, which needs a lock of its own.
 */
export async function handBack(
  context: CommandContext,
  held: HeldProject,
  request: HandBack,
): Promise<(outer: CommandContext) => Promise<void>> {
  const { client } = context;
  const { stack, project, freesProxy } = request;
  const existing = await listStackObjects<Service>(client, "services", stack);
  const { data } = await readProjectStorage(context, held, stack, existing);
  const names = existing.map(({ Spec: spec }) => spec.Name ?? "");
  const steps = stepsOf(dataToHandBack(data, existing, request.nodeId), names, request);
  await requireCutovers(context);
  const dependencies = project ? allDependencies(project.model.services) : [];
  const services = existing.map((each) =>
    makeCutoverService({
      name: each.Spec.Name ?? "",
      // Stopped services would draw their volumes into a pool again.
      isRemoved: true,
      stopRank: dependencies.length - awaitedBy(dependencies, composeNameOf(stack, each)).size,
    }),
  );
  await recordRemoval(held, stack, existing);
  await runCutover(context, { stack, steps, services, dependencies });
  const networks = (await networksOf(context, stack)).map(({ Name: name }) => name);
  if (freesProxy) await changeLabels(context, { [LABELS.proxy.key]: null });
  await removeProject(
    context,
    held,
    { stack, project },
    { removeOrphans: true, volumes: false, wasFound: true },
  );
  return (outer) => untilVacant(outer, request, networks);
}

async function untilVacant(
  context: CommandContext,
  { stack, nodeId, freesProxy, command }: HandBack,
  networks: readonly string[],
): Promise<void> {
  if (freesProxy) await untilProxyEnded(context, command);
  const convert = makeConvertRequest({ form: "vacant", name: stack, nodeId, networks });
  const failure = "the data is back, but Compose cannot start yet";
  const steps = [{ convert, title: undefined, failure }];
  await withProject(context, stack, { command: "down" }, (_held, locked) =>
    runCutover(locked, { stack, steps, services: [], dependencies: [] }),
  );
}

async function untilProxyEnded(context: CommandContext, command: string): Promise<void> {
  const endMs = context.clock.monotonicMs() + PROXY_END_MS;
  for (;;) {
    const { State: state, Summary: summary } = await readProxyStatus(context);
    if (state !== "updating") break;
    if (context.clock.monotonicMs() > endMs)
      refuse(
        `the data is back, but the proxy may still have ports 80 and 443. ${summary} Once "skein proxy ls" shows it as disabled, run "${command}"`,
      );
    await pause(context);
  }
  context.stdout.write("The proxy is disabled, so ports 80 and 443 are free\n");
}

export function mustChange(data: ProjectData, nodeId: string): boolean {
  return data.origin !== "" || data.home.nodeId !== nodeId || isPooled(data);
}

/** Refuses if a copy of the project has taken its data while it was down. */
export function checkNotTaken(
  data: readonly ProjectData[],
  existing: readonly Service[],
  keys: readonly string[],
): void {
  for (const each of data) {
    if (existing.some(({ Spec: spec }) => each.services.includes(spec.Name ?? ""))) continue;
    const user = each.services.find((name) => keys.some((key) => name.endsWith(`_${key}`)));
    if (user !== undefined)
      refuse(
        `${user} has taken ${dataText(each)}, and docker compose would write it too: remove that service first`,
      );
  }
}

/**
 * Returns the data that must change, followed by the other volumes: the list does not show a pool
 * without services, so the leader checks those.
 */
export function dataToHandBack(
  data: readonly ProjectData[],
  existing: readonly Service[],
  nodeId: string,
): readonly ProjectData[] {
  const changing = data.filter((each) => mustChange(each, nodeId));
  for (const each of changing) {
    const user = otherUserOf(each, existing);
    if (user !== undefined)
      refuse(`${dataText(each)} must move, but ${user} uses it too: remove that service first`);
  }
  const others = data.filter(
    (each) => each.path === "" && each.home.role === "home" && !otherUserOf(each, existing),
  );
  return [...new Set([...changing, ...others])];
}

function stepsOf(
  data: readonly ProjectData[],
  services: readonly string[],
  { nodeId, host, containers }: HandBack,
): readonly DataStep[] {
  const failure = "cannot hand the data back";
  const steps: DataStep[] = data.map((each) => ({
    convert: makeConvertRequest({ form: "plain", name: each.name, nodeId, path: each.origin }),
    title: mustChange(each, nodeId)
      ? `Copying the last changes of ${dataText(each)} to ${host}`
      : undefined,
    // The services cannot start again once a volume has become a path.
    services: each.origin === "" ? [] : services,
    failure,
  }));
  const engineStep = (
    form: "cleared" | "containers",
    wanted: readonly ComposeContainer[],
  ): DataStep => ({
    convert: makeConvertRequest({ form, name: `/${form}`, nodeId, containers: wanted }),
    title: undefined,
    failure,
  });
  // The last step names all services, so that any failure starts them again.
  const last = { ...engineStep("containers", containers), services };
  return [engineStep("cleared", []), ...steps, last];
}
