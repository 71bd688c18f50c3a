import type { ComposeNetwork, ComposeSecretOrConfig, ComposeVolume } from "./read-resources.ts";
import type { ComposeService } from "./read-service.ts";

/** Validated contents of a stack's Compose files. */
export interface ComposeModel {
  readonly services: ReadonlyMap<string, ComposeService>;
  readonly networks: ReadonlyMap<string, ComposeNetwork>;
  readonly volumes: ReadonlyMap<string, ComposeVolume>;
  readonly secrets: ReadonlyMap<string, ComposeSecretOrConfig>;
  readonly configs: ReadonlyMap<string, ComposeSecretOrConfig>;
}
