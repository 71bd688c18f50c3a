import { checkObjectCount, withNetworkIds } from "../control-api/services/stacks.ts";
import type { ReadTx, Store } from "../store/store.ts";
import {
  makeConfig,
  makeNetwork,
  makeSecret,
  type CheckStackRequest,
  type StackProblem,
} from "../../model/generated/types.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { DeployersService } from "../../wire/generated/services.ts";
import { privilegeOf } from "../../model/access/rules/object-rules.ts";
import { stackOf, type Objects } from "../../model/access/rules/scope.ts";
import { factsOf } from "./deployer-facts.ts";

/** Tells an admin's command which services must not depend on anything that a deployer wrote. */
export function reviewCall(store: Store): Route {
  return serve(DeployersService.Review, async (request) => ({
    problems: store.view((tx) => review(tx, request)),
  }));
}

function review(tx: ReadTx, request: CheckStackRequest): readonly StackProblem[] {
  checkObjectCount(request);
  const facts = {
    ...factsOf(tx),
    networks: withPlanned(
      tx.networks,
      request.networks.map((spec) => makeNetwork({ spec })),
    ),
    secrets: withPlanned(
      tx.secrets,
      request.secrets.map((spec) => makeSecret({ spec })),
    ),
    configs: withPlanned(
      tx.configs,
      request.configs.map((spec) => makeConfig({ spec })),
    ),
  };
  return request.services.flatMap((spec) => {
    const { annotations } = spec;
    const message = privilegeOf(
      { stack: stackOf(annotations) ?? "", facts },
      withNetworkIds(tx, spec),
    );
    return message === undefined
      ? []
      : { kind: "services", name: annotations.name, field: "role", message };
  });
}

/** The name of a planned object stands for its id. */
function withPlanned<
  T extends { readonly spec: { readonly annotations: { readonly name: string } } },
>(stored: Objects<T>, planned: readonly T[]): Objects<T> {
  const byName = new Map(planned.map((each) => [each.spec.annotations.name, each]));
  return {
    get: (id) => stored.get(id) ?? byName.get(id),
    byName: (name) => stored.byName(name),
    all: () => stored.all(),
  };
}
