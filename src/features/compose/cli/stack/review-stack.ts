import { ignoreNotFound } from "../../../../base/errors.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { hasDeployersImage } from "../../../../model/labels/stack-labels.ts";
import { reviewSpecs } from "./project-trust.ts";
import { StackTrust, type ReviewedSpecs } from "../../core/up/stack-trust.ts";
import type { CheckedStack, StackInputs } from "./check-stack.ts";
import { plannedObjects } from "./dry-run.ts";
import { stackServiceSpec } from "./service-spec.ts";

/** Asks the leader which services of the files need an admin. That does not depend on their images. */
export async function reviewFiles(
  client: EngineClient,
  { planned, data }: StackInputs,
): Promise<ReviewedSpecs> {
  const { created, stackContext } = await plannedObjects(client, planned, data);
  const specs = [...planned.model.services].map(([key, each]) =>
    stackServiceSpec(key, each, stackContext),
  );
  return reviewSpecs(client, specs, created);
}

/** Returns undefined if no deployed service has a deployer's image. Only admins see that. */
export async function stackTrust(
  client: EngineClient,
  checked: CheckedStack,
): Promise<StackTrust | undefined> {
  const specs = checked.existing.map(({ Spec: spec }) => spec);
  if (!specs.some(({ Labels: labels }) => hasDeployersImage(labels))) return undefined;
  // Older managers review nothing.
  const deployed = await reviewSpecs(client, specs).catch(ignoreNotFound);
  const trust = new StackTrust(
    checked.planned.stack,
    "",
    deployed ?? { specs, privileges: new Map() },
  );
  if (deployed) trust.addSpecs(await reviewFiles(client, checked));
  return trust;
}
