import {
  ServiceChange_Action,
  makeChangePlan,
  makeClusterChange,
  makeFieldChange,
  makeMoveVolumeRequest,
  makeNodeChange,
  makeObjectChange,
  makeServiceChange,
  makeTaskChange,
  makeRevision,
  makeDataUse,
  type ChangePlan,
  type ClusterChange,
  type FieldChange,
  type MoveVolumeRequest,
  type NodeChange,
  type ObjectChange,
  type ServiceChange,
  type TaskChange,
  type Revision,
  type DataUse,
} from "../../model/generated/types.ts";
import { always, named, omitEmpty, record } from "../../api/json/codec/json-codec.ts";
import { choice, flag, listOf, text, textMap, uint32 } from "../../api/json/codec/values.ts";
import { nodeSpec } from "../../api/json/node-json.ts";
import { serviceSpec } from "../../api/json/service-spec/service-spec-json.ts";
import { stackChanges } from "../../api/json/stack-check-json.ts";
import { time } from "../../api/json/time-json.ts";

const clusterChange = record<ClusterChange>(makeClusterChange, {
  labels: always("Labels", textMap),
});

const volumeMove = record<MoveVolumeRequest>(makeMoveVolumeRequest, {
  name: always("Name", text),
  nodeId: omitEmpty("Node", text),
  replace: omitEmpty("Replace", flag),
});

const nodeChange = record<NodeChange>(makeNodeChange, {
  id: always("ID", text),
  spec: omitEmpty("Spec", nodeSpec),
  force: omitEmpty("Force", flag),
});

const { CREATE, UPDATE, ROLLBACK, PROMOTE, RUN } = ServiceChange_Action;

const serviceChange = record<ServiceChange>(makeServiceChange, {
  action: always(
    "Action",
    choice<ServiceChange_Action>(
      { create: CREATE, update: UPDATE, rollback: ROLLBACK, promote: PROMOTE, run: RUN },
      {
        unknown: (word) =>
          `Action ${word} is invalid: use create, update, rollback, promote or run`,
      },
    ),
  ),
  id: omitEmpty("ID", text),
  spec: omitEmpty("Spec", serviceSpec),
  revision: omitEmpty("Revision", uint32),
  dependsOn: omitEmpty("DependsOn", listOf(text)),
  replace: omitEmpty("Replace", flag),
});

interface Changes {
  readonly cluster?: ClusterChange | undefined;
  readonly volumes: readonly MoveVolumeRequest[];
  readonly nodes: readonly NodeChange[];
  readonly stack?: ReturnType<typeof stackChanges.read> | undefined;
  readonly services: readonly ServiceChange[];
}

export const changes = named(
  "Changes",
  record<Changes>((fields) => ({ volumes: [], nodes: [], services: [], ...fields }), {
    cluster: omitEmpty("Cluster", clusterChange),
    volumes: omitEmpty("Volumes", listOf(volumeMove)),
    nodes: omitEmpty("Nodes", listOf(nodeChange)),
    stack: omitEmpty("Stack", stackChanges),
    services: omitEmpty("Services", listOf(serviceChange)),
  }),
);

const fieldChange = named(
  "FieldChange",
  record<FieldChange>(makeFieldChange, {
    name: always("Name", text),
    before: always("Before", text),
    after: always("After", text),
  }),
);

const objectChange = record<ObjectChange>(makeObjectChange, {
  kind: always("Kind", text),
  name: always("Name", text),
  action: always("Action", text),
  fields: always("Fields", listOf(fieldChange)),
});

const taskChange = record<TaskChange>(makeTaskChange, {
  name: always("Name", text),
  action: always("Action", text),
  from: omitEmpty("From", text),
  to: omitEmpty("To", text),
  reason: omitEmpty("Reason", text),
});

export const changePlan = named(
  "Plan",
  record<ChangePlan>(makeChangePlan, {
    objects: always("Objects", listOf(objectChange)),
    tasks: always("Tasks", listOf(taskChange)),
    notes: always("Notes", listOf(text)),
  }),
);

export const revision = named(
  "Revision",
  record<Revision>(makeRevision, {
    number: always("Number", uint32),
    at: omitEmpty("CreatedAt", time),
    author: omitEmpty("Author", text),
    cause: omitEmpty("Cause", text),
    missing: omitEmpty("Missing", listOf(text)),
    fields: always("Fields", listOf(fieldChange)),
  }),
);

export const dataUse = record<DataUse>(makeDataUse, {
  id: always("ID", text),
  serviceId: always("ServiceID", text),
  endsWithUpdate: omitEmpty("EndsWithUpdate", flag),
});
