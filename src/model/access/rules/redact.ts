// The cluster's objects as a restricted role sees them. Names stay, so that clients can still list them.

import { memoize } from "../../../base/object/memoize.ts";
import type {
  Annotations,
  Cluster,
  ClusterSpec,
  Config,
  Driver,
  Mount,
  Secret,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
} from "../../generated/types.ts";
import { LABELS } from "../../labels/table.ts";

export const HIDDEN = "hidden";

export function redactVariable(entry: string): string {
  const at = entry.indexOf("=");
  return at < 0 ? entry : `${entry.slice(0, at)}=${HIDDEN}`;
}

/** Options of log and volume drivers often hold passwords. */
export function redactOptions(options: object): Record<string, string> {
  return Object.fromEntries(Object.keys(options).map((key) => [key, HIDDEN]));
}

export function redactService(service: Service): Service {
  const { spec, previousSpec } = service;
  return {
    ...service,
    spec: redactSpec(spec),
    previousSpec: previousSpec && redactSpec(previousSpec),
  };
}

/** Returns the same copy each time, so that its JSON can be cached like the original's. */
export const redactTask = memoize((task: Task): Task => ({
  ...task,
  spec: redactTaskSpec(task.spec),
  logDriver: redactDriver(task.logDriver),
}));

/** The digest of a short secret would let a viewer check guesses. */
export function redactData<T extends Secret | Config>(stored: T): T {
  const annotations = withoutDigest(stored.spec.annotations);
  return { ...stored, spec: { ...stored.spec, annotations, data: new Uint8Array() } };
}

/** Keeps only the settings. The other fields hold tokens and keys. */
export function redactCluster({ id, meta, spec }: Cluster): Pick<Cluster, "id" | "meta" | "spec"> {
  return { id, meta, spec: redactSettings(spec) };
}

export function redactSettings(spec: ClusterSpec): ClusterSpec {
  const { caConfig, taskDefaults } = spec;
  return {
    ...spec,
    caConfig: caConfig && { ...caConfig, signingCaKey: new Uint8Array(), externalCas: [] },
    taskDefaults: taskDefaults && { logDriver: redactDriver(taskDefaults.logDriver) },
  };
}

function redactSpec(spec: ServiceSpec): ServiceSpec {
  return { ...spec, task: redactTaskSpec(spec.task) };
}

/** The tasks of a service share one spec. */
const redactTaskSpec = memoize((spec: TaskSpec): TaskSpec => {
  const { container, logDriver } = spec;
  return {
    ...spec,
    logDriver: redactDriver(logDriver),
    container: container && {
      ...container,
      env: container.env.map(redactVariable),
      mounts: container.mounts.map(redactMount),
      pullOptions: undefined,
    },
  };
});

function redactMount(mount: Mount): Mount {
  const { volumeOptions: volume } = mount;
  if (!volume) return mount;
  return {
    ...mount,
    volumeOptions: { ...volume, driverConfig: redactDriver(volume.driverConfig) },
  };
}

function redactDriver(driver: Driver | undefined): Driver | undefined {
  return driver && { ...driver, options: redactOptions(driver.options) };
}

function withoutDigest(annotations: Annotations): Annotations {
  const { [LABELS.stackDigest.key]: _digest, ...labels } = annotations.labels;
  return { ...annotations, labels };
}
