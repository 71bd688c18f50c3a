import test from "ava";
import { serviceSpec } from "../../src/api/json/service-spec/service-spec-json.ts";
import { clusterInfo, mergedSpec, swarmSpec } from "../../src/api/json/swarm-json.ts";
import { parseJson, stringifyJson } from "../../src/base/json.ts";
import { makeCluster, makeClusterSpec } from "../../src/model/generated/types.ts";
import { ClusterSpecCodec, ServiceSpecCodec } from "../../src/wire/generated/codecs.ts";

const throughText = (value: unknown): unknown => parseJson(stringifyJson(value));

for (const wide of [2n ** 53n + 1n, 2n ** 63n - 1n]) {
  const set = (names: string): object =>
    Object.fromEntries(names.split(" ").map((name) => [name, wide]));

  test(`service spec: ${wide} is exact in every 64-bit field, in JSON and on the wire`, (t) => {
    const TaskTemplate = {
      ForceUpdate: wide,
      ContainerSpec: {
        ...set("StopGracePeriod OomScoreAdj"),
        Ulimits: [set("Soft Hard")],
        Mounts: [{ Type: "tmpfs", TmpfsOptions: set("SizeBytes") }],
        Healthcheck: set("Interval Timeout StartPeriod StartInterval"),
      },
      Resources: {
        ...set("SwapBytes MemorySwappiness"),
        Limits: set("NanoCPUs MemoryBytes Pids"),
        Reservations: {
          ...set("NanoCPUs MemoryBytes"),
          GenericResources: [{ DiscreteResourceSpec: set("Value") }],
        },
      },
      RestartPolicy: set("Delay MaxAttempts Window"),
      Placement: set("MaxReplicas"),
    };
    const policy = set("Parallelism Delay Monitor");
    for (const Mode of [
      { Replicated: set("Replicas") },
      { ReplicatedJob: set("MaxConcurrent TotalCompletions") },
    ]) {
      const sent = { TaskTemplate, Mode, UpdateConfig: policy, RollbackConfig: policy };
      const bytes = ServiceSpecCodec.encode(serviceSpec.read(throughText(sent), ""));
      t.like(throughText(serviceSpec.write(ServiceSpecCodec.decode(bytes))), sent);
    }
  });

  test(`swarm spec: ${wide} is exact in every 64-bit field, in JSON and on the wire`, (t) => {
    const Spec = {
      Orchestration: set("TaskHistoryRetentionLimit"),
      Raft: set("SnapshotInterval KeepOldSnapshots LogEntriesForSlowFollowers"),
      Dispatcher: set("HeartbeatPeriod"),
      CAConfig: set("NodeCertExpiry ForceRotate"),
    };
    const bytes = ClusterSpecCodec.encode(
      mergedSpec(swarmSpec.read(throughText(Spec), ""), makeClusterSpec()),
    );
    t.like(throughText(clusterInfo(makeCluster({ spec: ClusterSpecCodec.decode(bytes) }))), {
      Spec,
    });
  });
}
