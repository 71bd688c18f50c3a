import { OperationalError } from "../../../base/errors.ts";
import {
  makeCheckStackResponse,
  makeConfig,
  makeSecret,
  makeService,
  makeUpdateServiceRequest,
  type Annotations,
  type CheckStackRequest,
  type Service,
  type ServiceSpec,
  type StackProblem,
} from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { serve, type Route } from "../../../system/rpc.ts";
import { StacksService } from "../../../wire/generated/services.ts";
import { labelsOf, nameOf } from "../../store/filters.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { invalid } from "../../validation/refuse.ts";
import { validateConfigSpec, validateSecretSpec } from "../../validation/validate-data.ts";
import { checkPorts, validateServiceSpec } from "../../validation/validate-service.ts";
import { checkTaskCount } from "../../validation/validate-task-count.ts";
import { onBehalfOf, type ControlDeps } from "../control-deps.ts";
import { createNetwork, validateNetworkSpec } from "../networks.ts";
import { nameTaken } from "../stored-data.ts";
import { checkImmutableFields, createService, updateService } from "./services.ts";
import { checkSize } from "./validate-size.ts";
import { checkFeatures } from "../../validation/validate-features.ts";
import { checkNetworks } from "../../specs/check-spec.ts";
import { checkRoutes } from "../../validation/validate-proxy.ts";

/** The transaction blocks the leader's event loop. Larger requests fail with `tooLarge`. */
export const MAX_OBJECTS = 500;
const PLACEHOLDER_DATA = new Uint8Array(1);

/** Dry run of a stack deployment, with the same functions as the real writes. */
export function stackCalls({ store, clock }: ControlDeps): readonly Route[] {
  return [
    serve(StacksService.Check, async (request, context) => {
      checkObjectCount(request);
      const { networks, services } = request;
      const problems = [...problemsOf("networks", networks, validateNetworkSpec)];
      for (const spec of services) {
        problems.push(...problemsOf("services", [spec], (each) => validateServiceSpec(each)));
        await clock.sleep(0, context.signal); // Templates can be slow to expand.
      }
      if (problems.length > 0) return makeCheckStackResponse({ problems });
      const rollback = new OperationalError("aborted", "dry run");
      await store
        .update((tx) => {
          problems.push(...applyStack(tx, request, clock.wallMs()));
          throw rollback;
        }, onBehalfOf(context))
        .catch((error: unknown) => {
          if (error !== rollback) throw error;
        });
      return makeCheckStackResponse({ problems });
    }),
  ];
}

export function checkObjectCount(request: CheckStackRequest): void {
  const { networks, secrets, configs, services, removedServiceIds } = request;
  if ([networks, secrets, configs, services, removedServiceIds].flat().length > MAX_OBJECTS)
    invalid(`The stack is too large: at most ${MAX_OBJECTS} objects can be checked`, "tooLarge");
}

export function applyStack(
  tx: WriteTx,
  request: CheckStackRequest,
  nowMs: number,
): readonly StackProblem[] {
  for (const id of request.removedServiceIds) if (tx.services.get(id)) tx.remove("service", id);
  const problems = [
    ...problemsOf("networks", request.networks, (spec, name) => {
      createNetwork(tx, name, spec);
    }).map((each) => ({ ...each, field: each.field || "ipam" })),
    ...problemsOf("secrets", request.secrets, (spec, name) => {
      validateSecretSpec({ ...spec, data: PLACEHOLDER_DATA });
      if (tx.secrets.byName(name)) nameTaken("secret", name);
      tx.create("secret", makeSecret({ id: name, spec }));
    }),
    ...problemsOf("configs", request.configs, (spec, name) => {
      validateConfigSpec({ ...spec, data: PLACEHOLDER_DATA });
      if (tx.configs.byName(name)) nameTaken("config", name);
      tx.create("config", makeConfig({ id: name, spec }));
    }),
  ];
  // Skip the services: their checks would report the rejected objects again, as missing.
  if (problems.length > 0) return problems;
  const stored = new Map(
    request.services.map((spec) => [spec, tx.services.byName(nameOf(spec.annotations))?.spec]),
  );
  const refused = request.services.flatMap((spec) =>
    applyService(tx, withNetworkIds(tx, spec), nowMs),
  );
  if (refused.length > 0) return refused;
  // Two services may have a route while it moves, but not after the deployment.
  return problemsOf("services", request.services, (spec) =>
    checkRoutes(tx, spec, stored.get(spec)),
  );
}

function applyService(tx: WriteTx, spec: ServiceSpec, nowMs: number): readonly StackProblem[] {
  const named = tx.services.byName(nameOf(spec.annotations));
  const current = stackOf(named?.spec) === stackOf(spec) ? named : undefined;
  const problems = problemsOf("services", [spec], (_, name) => {
    if (current) {
      const update = makeUpdateServiceRequest({
        serviceId: current.id,
        serviceVersion: current.meta?.version,
      });
      updateService(tx, { ...update, spec }, nowMs);
    } else {
      const service = makeService({ id: name, spec });
      checkSize(service);
      createService(tx, service, spec);
    }
  });
  return problems.map((each) => ({
    ...each,
    field:
      (["", "state"].includes(each.field) && fieldOf(tx, spec, current, each.message)) ||
      each.field,
  }));
}

function stackOf(spec: ServiceSpec | undefined): string | undefined {
  return labelsOf(spec?.annotations)[STACK_LABEL];
}

/** Repeats the checks one by one to find the field that caused an error. */
function fieldOf(
  tx: ReadTx,
  spec: ServiceSpec,
  current: Service | undefined,
  message: string,
): StackProblem["field"] {
  const checks = [
    ["ports", () => checkPorts(tx, current?.id ?? "", spec.endpoint, spec.annotations)],
    ["addresses", () => checkFeatures(tx, spec, current?.spec)],
    ["mode", () => checkImmutableFields(current ?? makeService(), spec)],
    ["replicas", () => checkTaskCount(tx, spec, current?.spec)],
    ["networks", () => checkNetworks(tx, spec)],
  ] as const;
  return checks.find(([, check]) => errorOf(check)?.message === message)?.[0] ?? "";
}

/** Resolves ids, names and id prefixes, as the HTTP API does. */
export function withNetworkIds({ networks: table }: ReadTx, spec: ServiceSpec): ServiceSpec {
  if (!spec.task) return spec;
  const networks = spec.task.networks.map(({ target, ...rest }) => {
    const network =
      table.get(target) ??
      table.byName(target) ??
      table.all().find(({ id }) => id.startsWith(target));
    return { ...rest, target: network?.id ?? target };
  });
  return { ...spec, task: { ...spec.task, networks } };
}

function problemsOf<Spec extends { readonly annotations?: Annotations | undefined }>(
  kind: StackProblem["kind"],
  specs: readonly Spec[],
  apply: (spec: Spec, name: string) => void,
): readonly StackProblem[] {
  return specs.flatMap((spec): StackProblem[] => {
    const name = nameOf(spec.annotations);
    const error = errorOf(() => apply(spec, name));
    if (!error) return [];
    if (error.code === "permissionDenied")
      return [{ kind, name, field: "role", message: error.message }];
    if (error.code === "failedPrecondition")
      return [{ kind, name, field: "state", message: error.message }];
    if (error.reason === "tooLarge") return [{ kind, name, field: "size", message: error.message }];
    return [
      { kind, name, field: error.code === "alreadyExists" ? "name" : "", message: error.message },
    ];
  });
}

function errorOf(work: () => void): OperationalError | undefined {
  try {
    work();
    return undefined;
  } catch (error) {
    if (error instanceof OperationalError) return error;
    throw error;
  }
}
