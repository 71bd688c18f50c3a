import type { Node } from "../generated/types.ts";

/** Engine label that identifies a Skein node. The value is its version. */
export const SKEIN_LABEL = "io.skein.version";

/** Engine label with the reason why the node's engine is unreachable. */
export const ENGINE_MISSING_LABEL = "io.skein.engine.missing";

/** True for a node that runs Docker's own Swarm agent instead of Skein. */
export function isDockerEngine({ description }: Node): boolean {
  const engine = description?.engine;
  return engine !== undefined && engine.labels[SKEIN_LABEL] === undefined;
}
