import { must } from "../../../../base/assert.ts";
import { labelWarnings } from "../../../../model/labels/schema/checks.ts";
import { pinImage, withPin } from "../../../images/cli/image-digest.ts";
import { updateService } from "../../../../cli/client/services.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { keepGrace } from "./default-grace.ts";
import { hasSameContainer, isSameSpec } from "./same-spec.ts";
import { stackServiceSpec } from "./service-spec.ts";
import type { PreparedStack } from "./stack-objects.ts";
import { effectiveReplicas } from "../../../../model/labels/autoscaling.ts";
import { IMAGE_LABEL, isAutomaticAlias } from "../../../../model/labels/stack-labels.ts";
import { asEarlierRelease, withEarlierRestart } from "./earlier-release.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { ComposeService } from "../../core/fields/read-service.ts";
import type { EarlierDefaults } from "../../core/up/lifecycle.ts";
import { pinOfSpec, taggedPinOf } from "../../core/spec-image.ts";
import type { StackTrust } from "../../core/up/stack-trust.ts";

const KEPT_POLICY =
  "keeps restart: always until its tasks are replaced. To choose now, set restart: always or on-failure";

/** When to ask the registry for an image's digest. */
export type ResolveImage = "always" | "changed" | "never";

/** The request that creates or updates one service of a stack. */
export interface ServiceChange {
  readonly spec: ServiceSpec;
  readonly current: Service | undefined;
  readonly isSame: boolean;
  /** True if only the number of replicas differs, and some are deployed. */
  readonly onlyScales?: boolean;
  readonly headers: Readonly<Record<string, string>>;
}

export type SpecInputs = Pick<
  PreparedStack,
  "stackContext" | "existing" | "logins" | "namesOfNetworks"
>;

interface PlanOptions {
  readonly current: Service | undefined;
  readonly resolveImage: ResolveImage;
  /** Set for an admin's command in a stack that deployers change too. */
  readonly trust: StackTrust | undefined;
  readonly isRunning?: boolean;
  readonly isRecreated?: boolean;
}

/** Builds the spec of the service with this Compose key, and compares it with `current`. */
export async function planService(
  context: CommandContext,
  { stackContext, existing, logins, namesOfNetworks }: SpecInputs,
  key: string,
  { current, resolveImage, trust, isRunning = false, isRecreated = false }: PlanOptions,
): Promise<ServiceChange> {
  const service: ComposeService & EarlierDefaults = must(
    stackContext.model.services.get(key),
    "the stack has this service",
  );
  const spec = stackServiceSpec(key, service, stackContext);
  const headers = logins.get(key) ?? {};
  // A service that is removed and created again keeps its digest.
  const former = current ?? existing.find((each) => each.Spec.Name === spec.Name);
  const { pins } = stackContext.model;
  const hasSameTag = former?.Spec.Labels?.[IMAGE_LABEL] === spec.Labels?.[IMAGE_LABEL];
  const isImageUnchanged = former && hasSameTag && trust?.keepsImage(former) !== false;
  if (former && hasSameTag && !isImageUnchanged && !pins) warnOfLostImage(context, former);
  const shouldResolve =
    resolveImage === "always" || (resolveImage === "changed" && !isImageUnchanged);
  const kept = isImageUnchanged ? pinOfSpec(former.Spec) : undefined;
  const pin = pins?.get(key) ?? kept;
  const stored = pin ? withPin(spec, pin) : spec;
  const pinned =
    shouldResolve && !pins
      ? await pinImage(context, spec, headers)
      : { spec: trust?.withOrigin(stored, former) ?? stored, warnings: [] };
  printWarnings(context, spec, pinned.warnings);
  if (!current) return { spec: pinned.spec, current, isSame: false, headers };
  const graced = stackContext.model.isProject ? keepGrace(pinned.spec, current.Spec) : pinned.spec;
  const next = keepTasks(keepAutoscaledCount(graced, current.Spec), current.Spec);
  const isDeployer = await context.client.isDeployer();
  const compared = (each: ServiceSpec): ServiceSpec =>
    isDeployer ? withoutAutomaticAliases(stackContext.stack, each) : each;
  const compare = (wanted: ServiceSpec): ServiceChange => {
    const earlier = compared(asEarlierRelease(wanted, current.Spec, isRunning));
    const deployed = compared(current.Spec);
    const isSame = isSameSpec(earlier, deployed, namesOfNetworks);
    const onlyScales =
      replicasOf(deployed) > 0 &&
      replicasOf(deployed) !== replicasOf(earlier) &&
      isSameSpec(withoutScale(earlier), withoutScale(deployed), namesOfNetworks);
    return { spec: wanted, current, isSame, onlyScales, headers };
  };
  const mayKeepPolicy = service.hadRestartAlways === true && !isRecreated;
  const withPolicy = mayKeepPolicy ? withEarlierRestart(next, current.Spec) : undefined;
  const change = withPolicy && compare(withPolicy);
  if (!change || !(change.isSame || change.onlyScales)) return compare(next);
  context.stderr.write(`${key} ${KEPT_POLICY}\n`);
  return change;
}

function replicasOf({ Mode: mode }: ServiceSpec): number {
  return mode?.Replicated ? Number(mode.Replicated.Replicas ?? 1) : 0;
}

/** Omits the number of replicas, and the label that depends on it. */
function withoutScale(spec: ServiceSpec): ServiceSpec {
  const { [LABELS.composeScript.key]: _script, ...Labels } = spec.Labels ?? {};
  return { ...spec, Labels, ...(spec.Mode?.Replicated && { Mode: { Replicated: {} } }) };
}

function warnOfLostImage({ stderr }: CommandContext, { Spec: spec }: Service): void {
  const { tag, pin } = taggedPinOf(spec);
  if (pin.reference === tag) return;
  const text = `WARNING: ${spec.Name ?? ""} does not keep the image ${pin.reference}, which a deployer may have chosen. To keep it, write it in the file`;
  writeLines(stderr, [text]);
}

/** The leader drops them on a deployer's shared networks. */
function withoutAutomaticAliases(stack: string, spec: ServiceSpec): ServiceSpec {
  const Networks = (spec.TaskTemplate.Networks ?? []).map((network) => ({
    ...network,
    Aliases: (network.Aliases ?? []).filter(
      (alias) => !isAutomaticAlias(stack, spec.Name ?? "", alias),
    ),
  }));
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Networks } };
}

export async function applyChange(
  context: CommandContext,
  { spec, current, headers }: ServiceChange,
): Promise<void> {
  const { client } = context;
  const warnings = current
    ? await updateService(client, current, spec, { query: { registryAuthFrom: "spec" }, headers })
    : (await client.post<CreateResponse>("/services/create", spec, { headers })).Warnings;
  printWarnings(context, spec, warnings ?? []);
}

/** Replaces only the registry credentials of an unchanged service, if there are any to send. */
export async function sendLogin(context: CommandContext, change: ServiceChange): Promise<void> {
  if (change.current && Object.keys(change.headers).length > 0)
    await applyChange(context, { ...change, spec: change.current.Spec });
}

function printWarnings(
  { stderr }: CommandContext,
  spec: ServiceSpec,
  warnings: readonly string[],
): void {
  // Reading the files has already warned about the labels, with their positions.
  const known = [
    ...labelWarnings("service", spec.Labels),
    ...labelWarnings("container", spec.TaskTemplate.ContainerSpec?.Labels),
  ];
  const others = warnings.filter((warning) => !known.some((each) => warning.endsWith(each)));
  for (const warning of others) stderr.write(`${warning}\n`);
}

interface CreateResponse {
  readonly Warnings?: readonly string[] | null;
}

/** Avoids restarts: keeps the ForceUpdate counter, and the stored spelling of an unchanged container. */
export function keepTasks(spec: ServiceSpec, current: ServiceSpec): ServiceSpec {
  const { ForceUpdate: force = 0, ContainerSpec: container } = current.TaskTemplate;
  const unchanged = container && hasSameContainer(spec, current) && { ContainerSpec: container };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ...unchanged, ForceUpdate: force } };
}

/** The leader would keep the count too, but the service would seem to have changed. */
export function keepAutoscaledCount(spec: ServiceSpec, current: ServiceSpec): ServiceSpec {
  if (!spec.Mode?.Replicated) return spec;
  const requested = Number(spec.Mode.Replicated.Replicas ?? 1);
  const running = Number(current.Mode?.Replicated?.Replicas ?? 0);
  const count = effectiveReplicas(spec.Labels, requested, running);
  return count === requested ? spec : { ...spec, Mode: { Replicated: { Replicas: count } } };
}
