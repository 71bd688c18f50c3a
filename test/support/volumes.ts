import {
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makePlacement,
  makeReplicatedService,
  makeServiceSpec,
  makeTaskSpec,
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
