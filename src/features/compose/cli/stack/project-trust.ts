import { stackProblem } from "../../../../api/json/stack-check-json.ts";
import { reasonOf } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { listStackObjects } from "./stack-labels.ts";
import { StackTrust, type ReviewedSpecs } from "../../core/up/stack-trust.ts";
import type { ProjectRecord, StackProblem } from "../../../../model/generated/types.ts";

/** The objects that specs use, and that do not exist yet. */
type Planned = Readonly<Record<string, readonly { readonly Name?: string }[]>>;

/** Asks the leader which specs need an admin. */
export async function reviewSpecs(
  client: EngineClient,
  specs: readonly ServiceSpec[],
  planned: Planned = {},
): Promise<ReviewedSpecs> {
  const problems = specs.length === 0 ? [] : await problemsOf(client, specs, planned);
  return { specs, privileges: new Map(problems.map(({ name, message }) => [name, message])) };
}

/** Halves a request that is too large: unlike the check of a stack, the review cannot be skipped. */
async function problemsOf(
  client: EngineClient,
  specs: readonly ServiceSpec[],
  planned: Planned,
): Promise<readonly StackProblem[]> {
  try {
    const body = { ...usedBy(specs, planned), Services: specs };
    const found = await client.post<unknown[]>("/swarm/review-stack", body);
    return found.map((each) => stackProblem.read(each, ""));
  } catch (error) {
    if (reasonOf(error) !== "tooLarge" || specs.length === 1) throw error;
    const half = Math.floor(specs.length / 2);
    const first = await problemsOf(client, specs.slice(0, half), planned);
    return [...first, ...(await problemsOf(client, specs.slice(half), planned))];
  }
}

function usedBy(specs: readonly ServiceSpec[], planned: Planned): Planned {
  const names = new Set(
    specs.flatMap(({ TaskTemplate: { Networks = [], ContainerSpec: container } }) => [
      ...Networks.map(({ Target }) => Target),
      ...(container?.Secrets ?? []).map(({ SecretID }) => SecretID),
      ...(container?.Configs ?? []).map(({ ConfigID }) => ConfigID),
    ]),
  );
  return Object.fromEntries(
    Object.entries(planned).map(([kind, all]) => [
      kind,
      all.filter(({ Name: name = "" }) => names.has(name)),
    ]),
  );
}

/** Reviews the deployed services. Returns undefined for a deployer, and if none has changed the project. */
export async function projectTrust(
  client: EngineClient,
  project: ProjectRecord | undefined,
): Promise<StackTrust | undefined> {
  if (!project?.adminState || (await client.isDeployer())) return undefined;
  const services = await listStackObjects<Service>(client, "services", project.name);
  const specs = services.map(({ Spec: spec }) => spec);
  return new StackTrust(project.name, project.deployer, await reviewSpecs(client, specs));
}
