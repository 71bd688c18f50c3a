import {
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makePlacement,
  makeReplicatedService,
  makeServiceSpec,
  makeTaskSpec,
  makeMount_BindOptions,
  type Mount,
  type ServiceSpec,
} from "../../src/model/generated/types.ts";

export interface MountingOptions {
  readonly replicas?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly constraints?: readonly string[];
  /** Applies to every mount. */
  readonly mount?: Partial<Mount>;
}

/** Returns the spec of a replicated service that mounts the named volumes. */
export function mounting(
  name: string,
  sources: readonly string[],
  { replicas = 1, labels = {}, constraints = [], mount }: MountingOptions = {},
): ServiceSpec {
  const mounts = sources.map((source, index) =>
    makeMount({ type: Mount_Type.VOLUME, source, target: `/data${index}`, ...mount }),
  );
  return makeServiceSpec({
    annotations: makeAnnotations({ name, labels }),
    task: makeTaskSpec({
      container: makeContainerSpec({ image: "busybox", mounts }),
      placement: makePlacement({ constraints }),
    }),
    replicated: makeReplicatedService({ replicas }),
  });
}

/** Returns the labels that `skein up` gives to services that share these volumes. */
export function grouped(
  names: readonly string[],
  constraints: readonly string[] = [],
): Record<string, string> {
  return {
    "skein.volumes.shared": "true",
    "skein.volumes.group": JSON.stringify({ names, constraints }),
  };
}

/** Adds the bind mount of a directory with a home. */
export function withDirectory(
  spec: ServiceSpec,
  name: string,
  path: string,
  options: Partial<Mount> = {},
): ServiceSpec {
  const bindOptions = makeMount_BindOptions({ createmountpoint: true });
  const mount = makeMount({
    type: Mount_Type.BIND,
    source: path,
    target: path,
    bindOptions,
    ...options,
  });
  const container = makeContainerSpec({
    ...spec.task.container,
    mounts: [...(spec.task.container?.mounts ?? []), mount],
    labels: { "skein.directories": JSON.stringify({ [name]: path }) },
  });
  return { ...spec, task: { ...spec.task, container } };
}
