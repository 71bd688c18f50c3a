import test from "ava";
import type { Result } from "../../../src/base/result.ts";
import { allocateService, allocateTask } from "../../../src/manager/allocator/allocate.ts";
import { withSecondVirtualIps } from "../../../src/manager/allocator/second-virtual-ip.ts";
import {
  UpdateConfig_UpdateOrder,
  makeAnnotations,
  makeContainerSpec,
  makeNetworkAttachmentConfig,
  makeReplicatedService,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskSpec,
  makeUpdateConfig,
  type Service,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { replicaAddressOf } from "../../../src/model/task/replica-address.ts";
import { timestampOf } from "../../../src/model/time.ts";
import { Scene, unallocatedNetwork } from "./scene.ts";

const SINGLE = makeServiceSpec({
  annotations: makeAnnotations({ labels: { [LABELS.composeService.key]: "db" } }),
  replicated: makeReplicatedService({ replicas: 1 }),
  task: makeTaskSpec({ networks: [makeNetworkAttachmentConfig({ target: "net" })] }),
});
const TWO = { replicated: makeReplicatedService({ replicas: 2 }) };

function valueOf<T>(result: Result<T, string>): T {
  if (!result.ok) throw new Error(result.error);
  return result.value;
}

function deploy(change: Partial<ServiceSpec> = {}): { scene: Scene; service: Service; task: Task } {
  const [scene, spec] = [new Scene(), { ...SINGLE, ...change }];
  scene.addNetwork(unallocatedNetwork("net", ["10.9.0.0/24"]));
  const service = valueOf(allocateService(makeService({ id: "s", spec }), scene.allocator, scene));
  scene.putService(service);
  const fresh = makeTask({ id: "t", serviceId: "s", spec: spec.task });
  const task = valueOf(allocateTask(fresh, service, scene.allocator, scene, timestampOf(5)));
  return { scene, service, task };
}

test("replica address: only a project's single replica that stops first gets one", (t) => {
  const others: readonly Partial<ServiceSpec>[] = [
    TWO,
    { annotations: makeAnnotations({}) },
    { update: makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST }) },
    {
      task: { ...SINGLE.task, container: makeContainerSpec({ capabilityAdd: ["CAP_NET_ADMIN"] }) },
    },
  ];

  t.is(replicaAddressOf(deploy().task, "net"), "10.9.0.2");
  for (const change of others) t.is(replicaAddressOf(deploy(change).task, "net"), undefined);
});

test("replica address: a service that grows beside it gets one more virtual IP, once", (t) => {
  const { scene, service, task } = deploy();
  const extend = (each: Service, ...tasks: Task[]): Service =>
    withSecondVirtualIps(each, () => tasks, scene.allocator, scene);
  const grown = { ...service, spec: { ...SINGLE, ...TWO } };

  const extended = extend(grown, task);

  t.like(extended.endpoint?.virtualIps, [{ addr: "10.9.0.2/24" }, { addr: "10.9.0.4/24" }]);
  t.is(extend(extended, task), extended);
  t.is(extend(service, task), service);
  t.is(extend(grown), grown);
});
