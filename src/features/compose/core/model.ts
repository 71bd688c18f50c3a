import type { Pin } from "../../../model/images/pins.ts";
import {
  isExternal,
  type ComposeNetwork,
  type ComposeSecretOrConfig,
  type ComposeVolume,
} from "./fields/read-resources.ts";
import type { ComposeService } from "./fields/read-service.ts";

/** Validated contents of a stack's Compose files. */
export interface ComposeModel {
  /** Absent for the files of `stack deploy`. */
  readonly isProject?: true;
  readonly services: ReadonlyMap<string, ComposeService>;
  readonly networks: ReadonlyMap<string, ComposeNetwork>;
  readonly volumes: ReadonlyMap<string, ComposeVolume>;
  readonly secrets: ReadonlyMap<string, ComposeSecretOrConfig>;
  readonly configs: ReadonlyMap<string, ComposeSecretOrConfig>;
  /** The image of each service, once `up` has chosen it. */
  readonly pins?: ReadonlyMap<string, Pin>;
}

/** Returns the swarm-wide name of a stack's network, volume, secret or config. */
export function scopedName(stack: string, key: string, named: object): string {
  if ("name" in named && typeof named.name === "string") return named.name;
  if (!isExternal(named)) return `${stack}_${key}`;
  const external: unknown = "external" in named ? named.external : undefined;
  const isOld = typeof external === "object" && external !== null && "name" in external;
  return isOld && typeof external.name === "string" ? external.name : key;
}
