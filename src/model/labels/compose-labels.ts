/** The labels that Docker Compose gives its containers. */
export const COMPOSE_LABELS = {
  project: "com.docker.compose.project",
  service: "com.docker.compose.service",
  number: "com.docker.compose.container-number",
  oneOff: "com.docker.compose.oneoff",
  /** Compose ignores a container without it, and replaces one with another value. */
  version: "com.docker.compose.version",
  configHash: "com.docker.compose.config-hash",
} as const;

/** Marks the containers without an image that `down --to-compose` leaves. */
export const STAND_IN_HASH = "none";
