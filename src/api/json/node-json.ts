import {
  NodeRole,
  NodeSpec_Availability,
  NodeSpec_Membership,
  NodeStatus_State,
  RaftMemberStatus_Reachability,
  makeEngineDescription,
  makeManagerStatus,
  makeNode,
  makeNodeCSIInfo,
  makeNodeDescription,
  makeNodeSpec,
  makeNodeStatus,
  makeNodeTLSInfo,
  makePlatform,
  makePluginDescription,
  makeResources,
  makeTopology,
  type EngineDescription,
  type ManagerStatus,
  type Node,
  type NodeCSIInfo,
  type NodeDescription,
  type NodeSpec,
  type NodeStatus,
  type NodeTLSInfo,
  type Platform,
  type Resources,
} from "../../model/generated/types.ts";
import { badRequest } from "../api-error.ts";
import {
  HIDDEN,
  always,
  mapped,
  named,
  omitEmpty,
  record,
  type JsonCodec,
} from "./codec/json-codec.ts";
import {
  NO_ANNOTATIONS,
  annotationsFields,
  annotationsOf,
  annotationsShape,
  metaFields,
  metaOf,
  metaShape,
  type AnnotationsShape,
  type MetaShape,
} from "./meta-json.ts";
import { platform } from "./service-spec/placement-json.ts";
import { resources } from "./service-spec/resources-json.ts";
import { base64, choice, flag, int64, listOf, text, textBytes, textMap } from "./codec/values.ts";

const ROLES = { worker: NodeRole.WORKER, manager: NodeRole.MANAGER };
const role = choice(ROLES, {
  unknown: (word) => `invalid Role: ${JSON.stringify(word)}`,
  caseless: true,
});

export const AVAILABILITIES = {
  active: NodeSpec_Availability.ACTIVE,
  pause: NodeSpec_Availability.PAUSE,
  drain: NodeSpec_Availability.DRAIN,
};
const availability = choice(AVAILABILITIES, {
  unknown: (word) => `invalid Availability: ${JSON.stringify(word)}`,
  caseless: true,
});

interface NodeSpecShape extends AnnotationsShape {
  readonly role?: NodeRole | undefined;
  readonly availability?: NodeSpec_Availability | undefined;
}

/** An update replaces the whole spec, so role and availability are required. */
export const nodeSpec: JsonCodec<NodeSpec> = named(
  "NodeSpec",
  mapped(
    record<NodeSpecShape>((fields) => ({ ...NO_ANNOTATIONS, ...fields }), {
      ...annotationsFields,
      role: omitEmpty("Role", role),
      availability: omitEmpty("Availability", availability),
    }),
    ({ name, labels, role: requestedRole, availability: nodeAvailability }) =>
      makeNodeSpec({
        annotations: annotationsOf({ name, labels }),
        desiredRole: requestedRole ?? badRequest('invalid Role: ""'),
        availability: nodeAvailability ?? badRequest('invalid Availability: ""'),
        membership: NodeSpec_Membership.ACCEPTED,
      }),
    ({ annotations, desiredRole, availability: nodeAvailability }) => ({
      ...annotationsShape(annotations),
      role: desiredRole,
      availability: nodeAvailability,
    }),
  ),
);

export const tlsInfo: JsonCodec<NodeTLSInfo> = named(
  "TLSInfo",
  record(makeNodeTLSInfo, {
    trustRoot: omitEmpty("TrustRoot", textBytes),
    certIssuerSubject: omitEmpty("CertIssuerSubject", base64),
    certIssuerPublicKey: omitEmpty("CertIssuerPublicKey", base64),
  }),
);

const engine: JsonCodec<EngineDescription> = named(
  "EngineDescription",
  record(makeEngineDescription, {
    engineVersion: omitEmpty("EngineVersion", text),
    labels: omitEmpty("Labels", textMap),
    plugins: omitEmpty(
      "Plugins",
      listOf(
        record(makePluginDescription, {
          type: omitEmpty("Type", text),
          name: omitEmpty("Name", text),
        }),
      ),
    ),
  }),
);

const csiInfo: JsonCodec<NodeCSIInfo> = record(makeNodeCSIInfo, {
  pluginName: omitEmpty("PluginName", text),
  nodeId: omitEmpty("NodeID", text),
  maxVolumesPerNode: omitEmpty("MaxVolumesPerNode", int64),
  accessibleTopology: omitEmpty(
    "AccessibleTopology",
    record(makeTopology, { segments: omitEmpty("Segments", textMap) }),
  ),
});

interface DescriptionShape {
  readonly hostname: string;
  readonly platform: Platform;
  readonly resources: Resources;
  readonly engine: EngineDescription;
  readonly tlsInfo: NodeTLSInfo;
  readonly csiInfo: readonly NodeCSIInfo[];
}

const description: JsonCodec<NodeDescription> = named(
  "NodeDescription",
  mapped(
    record<DescriptionShape>(
      (fields) => ({
        hostname: "",
        platform: makePlatform(),
        resources: makeResources(),
        engine: makeEngineDescription(),
        tlsInfo: makeNodeTLSInfo(),
        csiInfo: [],
        ...fields,
      }),
      {
        hostname: omitEmpty("Hostname", text),
        platform: always("Platform", platform),
        resources: always("Resources", resources),
        engine: always("Engine", engine),
        tlsInfo: always("TLSInfo", tlsInfo),
        csiInfo: omitEmpty("CSIInfo", listOf(csiInfo)),
      },
    ),
    (shape) => makeNodeDescription(shape),
    (model) => ({
      hostname: model.hostname,
      platform: model.platform ?? makePlatform(),
      resources: model.resources ?? makeResources(),
      engine: model.engine ?? makeEngineDescription(),
      tlsInfo: model.tlsInfo ?? makeNodeTLSInfo(),
      csiInfo: model.csiInfo,
    }),
  ),
);

const status: JsonCodec<NodeStatus> = record(makeNodeStatus, {
  state: omitEmpty(
    "State",
    choice(
      {
        unknown: NodeStatus_State.UNKNOWN,
        down: NodeStatus_State.DOWN,
        ready: NodeStatus_State.READY,
        disconnected: NodeStatus_State.DISCONNECTED,
      },
      { unknown: NodeStatus_State.UNKNOWN },
    ),
  ),
  message: omitEmpty("Message", text),
  addr: omitEmpty("Addr", text),
});

const managerStatus: JsonCodec<ManagerStatus> = record(makeManagerStatus, {
  leader: omitEmpty("Leader", flag),
  reachability: omitEmpty(
    "Reachability",
    choice(
      {
        unknown: RaftMemberStatus_Reachability.UNKNOWN,
        unreachable: RaftMemberStatus_Reachability.UNREACHABLE,
        reachable: RaftMemberStatus_Reachability.REACHABLE,
      },
      { unknown: RaftMemberStatus_Reachability.UNKNOWN },
    ),
  ),
  addr: omitEmpty("Addr", text),
  raftId: HIDDEN,
});

interface NodeShape extends MetaShape {
  readonly id: string;
  readonly spec: NodeSpec;
  readonly description: NodeDescription;
  readonly status: NodeStatus;
  readonly managerStatus?: ManagerStatus | undefined;
}

export const node: JsonCodec<Node> = named(
  "Node",
  mapped(
    record<NodeShape>(
      (fields) => ({
        id: "",
        ...metaShape(undefined),
        spec: makeNodeSpec(),
        description: makeNodeDescription(),
        status: makeNodeStatus(),
        ...fields,
      }),
      {
        id: always("ID", text),
        ...metaFields,
        spec: always("Spec", nodeSpec),
        description: always("Description", description),
        status: always("Status", status),
        managerStatus: omitEmpty("ManagerStatus", managerStatus),
      },
    ),
    ({
      id,
      spec,
      description: nodeDescription,
      status: nodeStatus,
      managerStatus: manager,
      ...meta
    }) =>
      makeNode({
        id,
        meta: metaOf(meta),
        spec,
        description: nodeDescription,
        status: nodeStatus,
        managerStatus: manager,
      }),
    (model) => ({
      id: model.id,
      ...metaShape(model.meta),
      spec: model.spec,
      description: model.description ?? makeNodeDescription(),
      status: model.status,
      managerStatus: model.managerStatus,
    }),
  ),
);
