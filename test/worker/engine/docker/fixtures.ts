import {
  makeAnnotations,
  makeContainerSpec,
  makeTask,
  makeTaskSpec,
} from "../../../../src/model/generated/types.ts";
import type { ContainerSpec, Task } from "../../../../src/model/generated/types.ts";

export const LABELS = {
  "com.docker.swarm.task": "",
  "com.docker.swarm.task.id": "t1",
  "com.docker.swarm.task.name": "web.2.t1",
  "com.docker.swarm.node.id": "n1",
  "com.docker.swarm.service.id": "s1",
  "com.docker.swarm.service.name": "web",
  "io.skein.owner": "daemon",
};

/** Expected config for a spec with only an image. */
export const BASE_CONFIG = {
  Image: "busybox:1",
  Labels: LABELS,
  HostConfig: { RestartPolicy: { Name: "no" } },
};

export function task(spec: Partial<ContainerSpec>, fields: Partial<Task> = {}): Task {
  return makeTask({
    id: "t1",
    serviceId: "s1",
    nodeId: "n1",
    slot: 2,
    serviceAnnotations: makeAnnotations({ name: "web" }),
    spec: makeTaskSpec({ container: makeContainerSpec({ image: "busybox:1", ...spec }) }),
    ...fields,
  });
}

export const withConfig = (fields: object): object => ({ ...BASE_CONFIG, ...fields });
export const withHostConfig = (fields: object): object => ({
  ...BASE_CONFIG,
  HostConfig: { ...BASE_CONFIG.HostConfig, ...fields },
});
