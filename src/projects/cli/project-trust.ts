import { stackProblem } from "../../api/json/stack-check-json.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import type { Service, ServiceSpec } from "../../cli/engine-api/service.ts";
import { listStackObjects } from "../../compose/cli/stack/stack-labels.ts";
import { StackTrust, type ReviewedSpecs } from "../../compose/core/trust/stack-trust.ts";
import type { ProjectRecord } from "../../model/generated/types.ts";

/** Asks the leader which specs need an admin. `planned` has the objects that they use, and that do not exist yet. */
export async function reviewSpecs(
  client: EngineClient,
  specs: readonly ServiceSpec[],
  planned: object = {},
): Promise<ReviewedSpecs> {
  const body = { ...planned, Services: specs };
  const found = specs.length === 0 ? [] : await client.post<unknown[]>("/swarm/review-stack", body);
  const problems = found.map((each) => stackProblem.read(each, ""));
  return { specs, privileges: new Map(problems.map(({ name, message }) => [name, message])) };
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
