import { modeOf, isJobSpec } from "../../model/task/service-mode.ts";
import type { Entropy } from "../../system/entropy.ts";
import { parseConstraints } from "../../model/constraint.ts";
import {
  UpdateServiceRequest_Rollback,
  makeContainerSpec_PullOptions,
  makeListServicesRequest_Filters,
  makeRemoveServiceRequest,
  makeVersion,
  type ContainerSpec,
  type Service,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
import { isEquivalentContainer } from "../../model/task/equivalent-container.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { ApiError, badRequest } from "../api-error.ts";
import { isOlder, type ApiVersion } from "../../rpc/engine-api/version.ts";
import { SPECS } from "../http/body-limits.ts";
import type { ControlCall } from "../control-client.ts";
import { labelsIn, readFilters, valuesOf } from "../http/filters.ts";
import { serviceView, type ServiceView } from "../json/service-json.ts";
import { serviceSpec } from "../json/service-spec/service-spec-json.ts";
import { findService } from "./lookup.ts";
import type { LocalEngine } from "../engine/local-engine.ts";
import { LocalNetworks } from "../networks/local-networks.ts";
import { withListedIds } from "../networks/predefined-ids.ts";
import { withNetworkIds } from "../networks/networks.ts";
import { randomName } from "./random-name.ts";
import {
  OK,
  json,
  list,
  objectVersion,
  param,
  strictFlag,
  type ApiResponse,
  type ApiRequest,
  type ApiRoute,
} from "../http/request.ts";
import { serviceWarnings, clusterWarnings } from "./service-warnings.ts";
import { withoutNewerThan } from "./spec-versions.ts";
import { checkManagerFeatures } from "./manager-features.ts";
import { withAutoscaledCount } from "../../model/labels/autoscaling.ts";
import { isSameRegistry } from "../../model/access/rules/image-rules.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  filtersParameter,
  booleanParameter,
  returns,
  arrayOf,
  stringParameter,
  VERSION_PARAMETER,
  DONE,
  created,
} from "../description/operation.ts";
import { type JsonSchema, objectOf, TEXTS, TEXT } from "../json/codec/schema.ts";

interface Deps {
  readonly entropy: Entropy;
  readonly engine?: LocalEngine | undefined;
}

export const SERVICE_FILTERS = ["name", "id", "label", "mode", "runtime"];

const REGISTRY_AUTH = stringParameter("Credentials for the image's registry: JSON in base64url.");

const WARNINGS: JsonSchema = { anyOf: [TEXTS, { type: "null" }] };

/** Routes of `docker service`. Source: moby daemon/cluster/services.go. */
export function serviceRoutes({ entropy, engine }: Deps): readonly ApiRoute[] {
  const local = engine && new LocalNetworks(engine);
  return [
    {
      method: "GET",
      path: "/services",
      access: "read service",
      summary: "List services.",
      query: {
        filters: filtersParameter(SERVICE_FILTERS),
        status: booleanParameter("Include running and desired task counts."),
        insertDefaults: booleanParameter("Accepted but ignored."),
      },
      answers: returns("The services.", arrayOf(serviceView.schema)),
      handle: (request) => listServices(local, request),
    },
    {
      method: "GET",
      path: "/services/{id}",
      access: "read service",
      summary: "Inspect a service by id, name or id prefix.",
      query: { insertDefaults: booleanParameter("Fill in defaults for unset fields.") },
      answers: returns("The service.", serviceView.schema),
      handle: async (request) => {
        const { control } = request;
        const options = { insertDefaults: strictFlag(request, "insertDefaults") };
        const stored = await findService(control, param(request, "id"), request.signal, options);
        const [service = stored] = await withListedIds(control, local, [stored], request.signal);
        return json(serviceView.write({ service }));
      },
    },
    ...changingRoutes(local, entropy),
  ];
}

function changingRoutes(local: LocalNetworks | undefined, entropy: Entropy): readonly ApiRoute[] {
  return [
    {
      method: "POST",
      path: "/services/create",
      access: "create service",
      body: SPECS,
      summary: "Create a service.",
      headers: { "X-Registry-Auth": REGISTRY_AUTH },
      accepts: serviceSpec.schema,
      answers: created(objectOf({ ID: TEXT, Warnings: WARNINGS })),
      handle: (request) => createService(local, entropy, request),
    },
    {
      method: "POST",
      path: "/services/{id}/update",
      access: "update service",
      body: SPECS,
      summary: "Update or roll back a service.",
      headers: { "X-Registry-Auth": REGISTRY_AUTH },
      query: {
        version: VERSION_PARAMETER,
        registryAuthFrom: stringParameter(
          "Source of the registry credentials: spec or previous-spec.",
        ),
        rollback: stringParameter("Set to `previous` to roll back."),
      },
      accepts: serviceSpec.schema,
      answers: returns("Done.", () => objectOf({ Warnings: WARNINGS })),
      handle: (request) => updateService(local, request),
    },
    {
      method: "DELETE",
      path: "/services/{id}",
      access: "delete service",
      summary: "Remove a service and its tasks.",
      answers: DONE,
      handle: async (request) => {
        const { control } = request;
        const { id } = await findService(control, param(request, "id"), request.signal);
        const removal = makeRemoveServiceRequest({ serviceId: id });
        await control(ControlService.RemoveService, removal, request.signal);
        return OK;
      },
    },
  ];
}

async function listServices(
  local: LocalNetworks | undefined,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { control } = request;
  const filters = readFilters(request, SERVICE_FILTERS);
  const wantsStatus = !isOlder(request.version, "1.41") && strictFlag(request, "status");
  const runtimes = valuesOf(filters, "runtime");
  const response = await control(
    ControlService.ListServices,
    {
      filters: makeListServicesRequest_Filters({
        namePrefixes: valuesOf(filters, "name"),
        idPrefixes: valuesOf(filters, "id"),
        labels: labelsIn(filters, "label"),
        runtimes: runtimes.length > 0 ? runtimes : ["container"],
      }),
    },
    request.signal,
  );
  const modes = valuesOf(filters, "mode");
  const matching = response.services.filter(
    ({ spec }) => modes.length === 0 || modes.includes(modeOf(spec)),
  );
  const services = await withListedIds(control, local, matching, request.signal);
  const views = wantsStatus
    ? await withStatus(control, services, request.signal)
    : services.map((service) => ({ service }));
  return list(serviceView, views);
}

async function withStatus(
  control: ControlCall,
  services: readonly Service[],
  signal: AbortSignal,
): Promise<readonly ServiceView[]> {
  const { statuses } = await control(
    ControlService.ListServiceStatuses,
    { services: services.map(({ id }) => id) },
    signal,
  );
  const byService = new Map(statuses.map((status) => [status.serviceId, status]));
  return services.map((service) => ({ service, status: byService.get(service.id) }));
}

/**
 * Limits retries after a random name collides. Collisions are rare, because most services are
 * named.
 */
const MAX_NAME_ATTEMPTS = 10;

async function createService(
  local: LocalNetworks | undefined,
  entropy: Entropy,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { control } = request;
  const input = await readSpec(local, request);
  const auth = registryAuth(request);
  const spec = auth === "" ? input : withRegistryAuth(input, auth);
  await checkManagerFeatures(control, spec, undefined, request.signal);
  const warnings = await clusterWarnings(request, spec, undefined);
  const unnamed = (spec.annotations?.name ?? "") === "";
  const prng = unnamed ? entropy.prng() : undefined;
  for (let attempt = 1; ; attempt++) {
    try {
      const { service } = await control(
        ControlService.CreateService,
        { spec: prng ? withName(spec, randomName(prng)) : spec },
        request.signal,
      );
      return json(
        { ID: service?.id ?? "", Warnings: serviceWarnings(service?.spec, undefined, warnings) },
        201,
      );
    } catch (error) {
      const isNameTaken = error instanceof ApiError && error.status === 409;
      if (!unnamed || !isNameTaken || attempt === MAX_NAME_ATTEMPTS) throw error;
    }
  }
}

function withName(spec: ServiceSpec, name: string): ServiceSpec {
  return { ...spec, annotations: { ...spec.annotations, name } };
}

async function updateService(
  local: LocalNetworks | undefined,
  request: ApiRequest,
): Promise<ApiResponse> {
  const { control } = request;
  const spec = await readSpec(local, request);
  const serviceVersion = makeVersion({ index: objectVersion(request, "service") });
  const current = await findService(control, param(request, "id"), request.signal);
  const next =
    request.query.get("rollback") === "previous"
      ? current.previousSpec && withAutoscaledCount(current.previousSpec, current.spec)
      : spec;
  await checkManagerFeatures(control, next, current.spec, request.signal);
  const warnings = await clusterWarnings(request, next, current.spec);
  const updated = updatedSpec(spec, current, request);
  const rollback = rollbackOf(request);
  // The leader would take an unchanged login as a request to run the job again.
  const isLogin = registryAuth(request) !== "" && rollback === UpdateServiceRequest_Rollback.NONE;
  if (isLogin && isJobSpec(updated) && deepEqual(updated, current.spec))
    return json({ Warnings: null });
  const { service } = await control(
    ControlService.UpdateService,
    { serviceId: current.id, serviceVersion, spec: updated, rollback },
    request.signal,
  );
  return json({ Warnings: serviceWarnings(service?.spec, current.spec, warnings) });
}

/** Returns the spec that an update sends to the leader. */
export function updatedSpec(spec: ServiceSpec, current: Service, request: ApiRequest): ServiceSpec {
  return preserveRegistryAuth(withStoredSpelling(spec, current), current, request);
}

/** Keeps the tasks running when another tool deploys the same stack. */
function withStoredSpelling(spec: ServiceSpec, current: Service): ServiceSpec {
  const { task, annotations } = spec;
  const stored = current.spec?.task?.container;
  if (annotations?.labels[STACK_LABEL] === undefined || !task?.container || !stored) return spec;
  if (!isEquivalentContainer(task.container, stored)) return spec;
  return { ...spec, task: { ...task, container: { ...stored, pullOptions: undefined } } };
}

function rollbackOf(request: ApiRequest): UpdateServiceRequest_Rollback {
  const word = request.query.get("rollback") ?? "";
  if (word === "previous") return UpdateServiceRequest_Rollback.PREVIOUS;
  if (word === "" || word === "none") return UpdateServiceRequest_Rollback.NONE;
  return badRequest(`unrecognized rollback option ${word}`);
}

/** Clients cannot read registry credentials, so an update without them keeps the stored ones. */
function preserveRegistryAuth(
  spec: ServiceSpec,
  current: Service,
  request: ApiRequest,
): ServiceSpec {
  const input = registryAuth(request);
  if (input !== "") return withRegistryAuth(spec, input);
  const container = containerToCopyFrom(current, request.query.get("registryAuthFrom") ?? "");
  if (container.pullOptions === undefined || !spec.task?.container) return spec;
  if (request.caller.stacks && !isSameRegistry(container, spec.task.container)) return spec;
  return withRegistryAuth(spec, container.pullOptions.registryAuth);
}

function containerToCopyFrom(current: Service, from: string): ContainerSpec {
  if (from !== "" && from !== "spec" && from !== "previous-spec") {
    badRequest("unsupported registryAuthFrom value");
  }
  const spec = from === "previous-spec" ? current.previousSpec : current.spec;
  if (!spec) return badRequest("service does not have a previous spec");
  const { container } = spec.task ?? {};
  return container ?? badRequest("service does not use container tasks");
}

export function withRegistryAuth(spec: ServiceSpec, auth: string): ServiceSpec {
  if (!spec.task?.container) return spec;
  const pullOptions = makeContainerSpec_PullOptions({ registryAuth: auth });
  return {
    ...spec,
    task: { ...spec.task, container: { ...spec.task.container, pullOptions } },
  };
}

function registryAuth(request: ApiRequest): string {
  const header = request.headers["x-registry-auth"];
  return typeof header === "string" ? header : "";
}

async function readSpec(
  local: LocalNetworks | undefined,
  request: ApiRequest,
): Promise<ServiceSpec> {
  const { control } = request;
  const version: ApiVersion = request.version;
  const spec = withoutNewerThan(version, serviceSpec.read(await request.json(), ""));
  // Validate here to return 400. The managers' error has the code Unknown, which maps to 500.
  const constraints = parseConstraints(spec.task?.placement?.constraints ?? []);
  if (!constraints.ok) badRequest(`rpc error: code = Unknown desc = ${constraints.error}`);
  return withNetworkIds(control, spec, request.signal, local);
}
