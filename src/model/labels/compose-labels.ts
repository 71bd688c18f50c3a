/** The labels that Docker Compose gives its containers. */
export const COMPOSE_LABELS = {
  project: "com.docker.compose.project",
  service: "com.docker.compose.service",
  number: "com.docker.compose.container-number",
  oneOff: "com.docker.compose.oneoff",
  /** The base of the project's relative paths. */
  folder: "com.docker.compose.project.working_dir",
  /** Both are lists with commas. */
  files: "com.docker.compose.project.config_files",
  envFiles: "com.docker.compose.project.environment_file",
  version: "com.docker.compose.version",
  /** Compose ignores a container without it, and replaces one with another value. */
  configHash: "com.docker.compose.config-hash",
} as const;

/** Marks the containers without an image that `down --to-compose` leaves. */
export const STAND_IN_HASH = "none";
