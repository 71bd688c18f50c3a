import {
  ServiceChange_Action,
  makeClusterChange,
  makeMoveVolumeRequest,
  makeNodeChange,
  makeServiceChange,
  type ClusterChange,
  type MoveVolumeRequest,
  type NodeChange,
  type ServiceChange,
} from "../../../model/generated/types.ts";
import { always, named, omitEmpty, record, HIDDEN } from "../../../api/json/codec/json-codec.ts";
import { choice, flag, listOf, text, textMap, uint32 } from "../../../api/json/codec/values.ts";
import { nodeSpec } from "../../../api/json/node-json.ts";
import { serviceSpec } from "../../../api/json/service-spec/service-spec-json.ts";
import { stackChanges } from "../../../api/json/stack-check-json.ts";

const clusterChange = record(makeClusterChange, {
  labels: always("Labels", textMap),
});

const volumeMove = record(makeMoveVolumeRequest, {
  join: HIDDEN,
  stopAtWarning: HIDDEN,
  name: always("Name", text),
  nodeId: omitEmpty("Node", text),
  replace: omitEmpty("Replace", flag),
});

const nodeChange = record(makeNodeChange, {
  id: always("ID", text),
  spec: omitEmpty("Spec", nodeSpec),
  force: omitEmpty("Force", flag),
});

const { CREATE, UPDATE, ROLLBACK, PROMOTE, RUN } = ServiceChange_Action;

const serviceChange = record(makeServiceChange, {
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
