import { networkCreateRequest, specOf } from "../../../../api/json/network-resource-json.ts";
import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { refuse } from "../../../../cli/command.ts";
import { allocateNetwork } from "../../../../manager/allocator/allocate-network.ts";
import { validateName } from "../../../../manager/validation/validate-common.ts";
import { checkRoutes } from "../../../../manager/validation/validate-proxy.ts";
import {
  checkPorts,
  validateServiceSpec,
} from "../../../../manager/validation/validate-service.ts";
import { checkTaskCount } from "../../../../manager/validation/validate-task-count.ts";
import {
  makeNetwork,
  makeService,
  type Network,
  type Service,
} from "../../../../model/generated/types.ts";
import { withoutCover } from "../../core/cover/settings.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { scopedName } from "../../core/model.ts";
import type { Finding } from "../../core/report.ts";
import { withLifecycles } from "../../core/up/lifecycle.ts";
import { withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import { throwErrors } from "../stack/check-stack.ts";
import type { StackContext } from "../stack/container-spec.ts";
import { stackServiceSpec } from "../stack/service-spec.ts";
import { networkRequest } from "../stack/stack-networks.ts";
import { errorOf, offlineContext, validateStack } from "../stack/validate-stack.ts";
import type { Project } from "../files/read-project.ts";
import { withSeccompProfiles } from "./seccomp-profiles.ts";
import { readStackData } from "../files/stack-data.ts";

/** Rejects a project that `up` would refuse on every cluster, with the managers' own checks. Needs no daemon. */
export async function checkProject(cli: CliEnvironment, written: Project): Promise<void> {
  const { name, model } = await withSeccompProfiles(cli, written);
  const services = withoutCover(withLifecycles(withPreStartJobs(model.services)));
  const project = { ...written, model: { ...model, services } };
  const data = await readStackData(cli, name, project);
  throwErrors(validateStack(name, project, data));
  const context = offlineContext(name, project, data);
  throwErrors([...networkErrors(context), ...serviceErrors(context)]);
}

function networkErrors({ stack, model }: StackContext): readonly Finding[] {
  const accepted: Network[] = [];
  return [...model.networks].flatMap(([key, network]) => {
    if (isExternal(network)) return [];
    const message = errorOf(() => {
      const request = networkRequest(stack, scopedName(stack, key, network), network);
      const spec = specOf(networkCreateRequest.read(request, ""));
      validateName(spec.annotations);
      if (network.enable_ipv4 === false) return; // The nodes decide.
      const requested = makeNetwork({ id: key, spec, ipam: spec.ipam });
      const allocation = allocateNetwork(requested, accepted, undefined, []);
      if (!allocation.ok) refuse(allocation.error);
      // Subnets from the pools differ between clusters, so only the requested ones count.
      if (allocation.value.ipam) accepted.push(requested);
    });
    return message === undefined ? [] : { at: network.at, path: `networks.${key}`, message };
  });
}

function serviceErrors(context: StackContext): readonly Finding[] {
  const accepted: Service[] = [];
  const tx = {
    services: { all: () => accepted, publishing: () => accepted },
    nodes: { all: () => [] },
  };
  return [...context.model.services].flatMap(([key, service]) => {
    const message = errorOf(() => {
      const spec = serviceSpec.read(stackServiceSpec(key, service, context), "");
      validateServiceSpec(spec);
      checkPorts(tx, key, spec.endpoint, spec.annotations);
      checkRoutes(tx, spec);
      checkTaskCount(tx, spec, undefined);
      accepted.push(makeService({ id: key, spec }));
    });
    return message === undefined ? [] : { at: service.at, path: `services.${key}`, message };
  });
}
