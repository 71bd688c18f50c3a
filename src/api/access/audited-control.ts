import { changedPaths } from "../../base/object/changed-paths.ts";
import {
  type CheckStackResponse,
  makeGetServiceRequest,
  type Annotations,
  type GetServiceResponse,
  type CreateTokenRequest,
} from "../../model/generated/types.ts";
import type { UnaryMethod } from "../../system/rpc.ts";
import {
  ChangesService,
  StacksService,
  ControlService,
  TokensService,
} from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { nodeSpec } from "../json/node-json.ts";
import { serviceSpec } from "../json/service-spec/service-spec-json.ts";
import { configSpec, secretSpec } from "../json/stored-data-json.ts";
import { clusterInfo } from "../json/swarm-json.ts";
import type { AuditRecord } from "./audit.ts";
import { withoutConfinedLabel } from "./deployer-control.ts";

type Read = <Request, Response>(
  method: UnaryMethod<Request, Response>,
  request: Request,
) => Promise<Response>;

interface Found {
  readonly id?: string;
  readonly spec?: { readonly annotations: Annotations };
}

type Lookup = Readonly<Record<string, Found | readonly Found[] | undefined>>;

/** Describes an object as Docker's JSON, before an update and in its response. */
interface Update<Request, Response> {
  readonly before: (request: Request, read: Read) => Promise<Response>;
  readonly json: (response: Response) => unknown;
}

const { GetService, GetNode, GetSecret, GetConfig, ListClusters } = ControlService;

const SERVICE: Update<{ readonly serviceId: string }, GetServiceResponse> = {
  before: ({ serviceId }, read) => read(GetService, makeGetServiceRequest({ serviceId })),
  json: ({ service }) => service && serviceSpec.write(withoutConfinedLabel(service).spec),
};

const UPDATES = new Map([
  update(ControlService.UpdateService, SERVICE),
  update(ChangesService.Restore, SERVICE),
  update(ControlService.UpdateNode, {
    before: ({ nodeId }, read) => read(GetNode, { nodeId }),
    json: ({ node }) => node && nodeSpec.write(node.spec),
  }),
  update(ControlService.UpdateSecret, {
    before: ({ secretId }, read) => read(GetSecret, { secretId }),
    json: ({ secret }) => secret && secretSpec.write(secret.spec),
  }),
  update(ControlService.UpdateConfig, {
    before: ({ configId }, read) => read(GetConfig, { configId }),
    json: ({ config }) => config && configSpec.write(config.spec),
  }),
  update(ControlService.UpdateCluster, {
    before: async (_, read) => ({
      cluster: (await read(ListClusters, {})).clusters[0],
    }),
    json: ({ cluster }) => cluster && clusterInfo(cluster)["Spec"],
  }),
]);

/** Adds to `record` the name of the object that a route writes, and the names of the changed fields. */
export function audited(record: AuditRecord, control: ControlCall): ControlCall {
  const responses: unknown[] = [];
  return async (method, request, signal) => {
    const { spec } = request as { readonly spec?: { readonly annotations: Annotations } };
    record.object ??= spec?.annotations.name ?? targetName(request, responses);
    // A stack's secret or config gets new data as a new version.
    if (spec && "data" in spec && !UPDATES.has(method) && record.access?.startsWith("update "))
      record.fields = ["Data"];
    if ([TokensService.Create.path, TokensService.CreateWithPatterns.path].includes(method.path))
      record.object = (request as CreateTokenRequest).name;
    const { before, json } = UPDATES.get(method) ?? {};
    if (!before || !json) {
      const response = await control(method, request, signal);
      responses.push(response);
      if (method.path === StacksService.Check.path)
        noteRefusal(record, response as CheckStackResponse);
      return response;
    }
    const previous = await before(request, (read, query) => control(read, query, signal));
    const response = await control(method, request, signal);
    record.fields = changedPaths(json(previous), json(response));
    return response;
  };
}

/** Finds the name for a request's id among the lookups that preceded it. */
function targetName(request: unknown, responses: readonly unknown[]): string | undefined {
  const { serviceId, secretId, configId, networkId } = request as Partial<Record<string, string>>;
  const id = serviceId ?? secretId ?? configId ?? networkId;
  if (id === undefined) return undefined;
  const found = responses.flatMap((each) => Object.values(each as Lookup).flat());
  return found.find((each) => each?.id === id)?.spec?.annotations.name;
}

function noteRefusal(record: AuditRecord, { problems }: CheckStackResponse): void {
  const refused = problems.find(({ field }) => field === "role");
  record.object = refused?.name;
  record.refusal = refused?.message;
}

function update<Request, Response>(
  method: UnaryMethod<Request, Response>,
  description: NoInfer<Update<Request, Response>>,
): readonly [unknown, Update<unknown, unknown>] {
  return [method, description as Update<unknown, unknown>];
}
