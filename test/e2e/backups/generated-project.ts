import { IMAGE } from "../rig/engine-image.ts";

/** Has `VOLUME /m/image`. */
export const STATEFUL_IMAGE = "rig.invalid/stateful:1";

/** Creates and prints a file `mark.SERVICE.PLACE.CONTAINER` in each writable place below /m. */
const WRITE =
  'for place in /m/*; do mark="mark.$$SERVICE.$${place##*/}.$$HOSTNAME"; touch "$$place/$$mark" && echo "$$mark"; done; true';

const SERVICES = {
  single: {},
  replicas: { deploy: { replicas: 2 } },
  global: { deploy: { mode: "global" } },
  anywhere: { "x-skein": { volumes: "any" } },
  unsaved: { "x-skein": { backup: "off" } },
  stepped: { pre_start: [{ command: ["sh", "-c", WRITE] }] },
  job: { deploy: { mode: "replicated-job" } },
  globaljob: { deploy: { mode: "global-job" } },
  scheduled: { "x-skein": { schedule: "0 0 29 2 *" } },
  oneoff: { profiles: ["tools"] },
};
const ENDING = ["job", "globaljob", "scheduled", "oneoff"];

export const VARIANT_COUNT = 9;

export interface GeneratedProject {
  readonly file: object;
  /** The commands that start every container once. */
  readonly commands: readonly string[];
}

/** Has one service of each kind. Over `VARIANT_COUNT` variants, each meets every kind of mount. */
export function generateProject(name: string, root: string, variant: number): GeneratedProject {
  const volumes: Record<string, object> = {};
  const named = (key: string, definition: object = {}): string => {
    volumes[key] = definition;
    return key;
  };
  const inMemory = { driver_opts: { type: "tmpfs", device: "tmpfs" } };
  const mounts: readonly ((key: string) => object)[] = [
    (key) => ({ volumes: [`${named(key)}:/m/named`] }),
    (key) => ({ volumes: [`${named(key, { name: `${name}-own-${key}` })}:/m/renamed`] }),
    (key) => ({ volumes: [`${named(key, inMemory)}:/m/driver`] }),
    (key) => ({ volumes: [`${named(key)}:/m/readonly:ro`, `${named(`${key}2`)}:/m/second`] }),
    (key) => ({ volumes: [`./${key}:/m/relative`] }),
    (key) => ({ volumes: [`${root}/${name}-${key}:/m/absolute`] }),
    () => ({ volumes: ["/m/anonymous"] }),
    () => ({ tmpfs: ["/m/tmpfs"] }),
    () => ({ image: STATEFUL_IMAGE }),
  ];
  const services = Object.entries(SERVICES).map(([key, settings], index) => {
    const command = ["sh", "-c", ENDING.includes(key) ? WRITE : `${WRITE}; exec sleep 9999`];
    const common = { image: IMAGE, stop_signal: "SIGKILL", command, environment: { SERVICE: key } };
    return [
      key,
      { ...common, ...settings, ...mounts[(index + variant) % VARIANT_COUNT]!(key) },
    ] as const;
  });
  return {
    file: { services: Object.fromEntries(services), volumes },
    commands: ["skein up", `skein job run ${name}_scheduled`, "skein compose run -T oneoff"],
  };
}
