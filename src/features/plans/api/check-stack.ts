import type { ServiceSpec, StackProblem } from "../../../model/generated/types.ts";
import { StacksService } from "../../../wire/generated/services.ts";
import { ApiError } from "../../../api/api-error.ts";
import { SPECS } from "../../../api/http/body-limits.ts";
import { list, type ApiRoute } from "../../../api/http/request.ts";
import { specOf, type NetworkCreateRequest } from "../../../api/json/network-resource-json.ts";
import { largestField } from "../../../api/json/codec/largest-field.ts";
import { serviceSpec } from "../../../api/json/service-spec/service-spec-json.ts";
import { stackChanges, stackProblem } from "../../../api/json/stack-check-json.ts";
import { checkAddresses } from "../../../api/networks/ipam-check.ts";
import { isSwarmScoped } from "../../../api/networks/networks.ts";
import { adviseUpgrade } from "../../../api/swarm/old-leader.ts";
import { returns, arrayOf } from "../../../api/description/operation.ts";

/** Dry run of a stack deployment. Not part of Docker's API. */
export function checkStackRoute(): ApiRoute {
  return {
    method: "POST",
    path: "/swarm/check-stack",
    access: "read service",
    body: SPECS,
    summary:
      "Check the changes of a stack deployment without applying them. Not part of Docker's API.",
    accepts: stackChanges.schema,
    answers: returns("The changes that would be rejected.", arrayOf(stackProblem.schema)),
    handle: async (request) => {
      const changes = stackChanges.read(await request.json(), "");
      const early = changes.networks.flatMap(networkProblems);
      if (early.length > 0) return list(stackProblem, early);
      const check = { ...changes, networks: changes.networks.map(specOf) };
      const { problems } = await request
        .control(StacksService.Check, check, request.signal)
        .catch(adviseUpgrade("check stacks"));
      return list(
        stackProblem,
        problems.map((each) => withLargestField(each, changes.services)),
      );
    },
  };
}

function withLargestField(problem: StackProblem, services: readonly ServiceSpec[]): StackProblem {
  const spec = services.find(({ annotations }) => annotations.name === problem.name);
  if (problem.field !== "size" || !spec) return problem;
  const field = largestField(serviceSpec.write(spec));
  return { ...problem, message: `${problem.message}. The largest field is ${field}` };
}

/** Runs the checks that precede the call to the leader when a network is created. */
function networkProblems(network: NetworkCreateRequest): readonly StackProblem[] {
  const problem = { kind: "networks", name: network.name } as const;
  if (!isSwarmScoped(network)) {
    return [
      {
        ...problem,
        field: "driver",
        message: `services cannot use a local ${network.driver} network`,
      },
    ];
  }
  try {
    checkAddresses(network.ipam?.configs ?? []);
    return [];
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return [{ ...problem, field: "ipam", message: error.message.replaceAll("\n", " ") }];
  }
}
