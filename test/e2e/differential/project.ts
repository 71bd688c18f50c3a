import type { Prng } from "../../../src/base/prng.ts";

/** The image `db` declares the volume /image. */
export const TAGS = ["app", "db"] as const;
export const MOUNTS = [
  "one:/one",
  "two:/two",
  "./data:/data",
  "/anonymous",
  "./app.conf:/app.conf:ro",
];
export const ANONYMOUS_PATHS = ["/anonymous", "/image"];
export const DATA_PATHS = ["/one", "/two", "/data", ...ANONYMOUS_PATHS];
export const PROFILE = "extra";

export interface ServiceModel {
  name: string;
  tag: string;
  setting: number;
  scale: number;
  mounts: readonly string[];
  hasProfile: boolean;
  /** Depends on the first service, which has no profile. */
  readonly isDependent: boolean;
  readonly restart: string | undefined;
}

/** The user's files. The steps edit them. */
export interface ProjectModel {
  readonly name: string;
  readonly repository: string;
  readonly services: readonly ServiceModel[];
  readonly configName?: string;
  config: number;
  isProfileEnabled: boolean;
}

export function randomProject(prng: Prng, name: string, registry: string): ProjectModel {
  const services = ["db", "web", "cron"].slice(0, 2 + prng.below(2)).map((key, index) => ({
    name: key,
    tag: prng.pick(TAGS),
    setting: 0,
    scale: 1,
    mounts: MOUNTS.filter(() => prng.below(3) === 0),
    hasProfile: index === 2,
    isDependent: index > 0 && prng.below(2) === 0,
    restart: prng.pick([undefined, "unless-stopped"]),
  }));
  const isProfileEnabled = prng.below(2) === 0;
  return { name, repository: `${registry}/${name}`, services, config: 0, isProfileEnabled };
}

export function enabledServices(project: ProjectModel): readonly ServiceModel[] {
  return project.services.filter(({ hasProfile }) => project.isProfileEnabled || !hasProfile);
}

export function filesOf(project: ProjectModel): Record<string, string> {
  const { configName = "app.conf" } = project;
  const definitionOf = (service: ServiceModel): object => ({
    image: `${project.repository}:${service.tag}`,
    labels: { setting: String(service.setting) },
    scale: service.scale,
    restart: service.restart,
    volumes: service.mounts.map((mount) => mount.replace("./app.conf", `./${configName}`)),
    profiles: service.hasProfile ? [PROFILE] : [],
    depends_on: service.isDependent ? [project.services[0]?.name] : [],
    deploy: { update_config: { monitor: "100ms" } },
  });
  const services = Object.fromEntries(
    project.services.map((each) => [each.name, definitionOf(each)]),
  );
  return {
    "compose.yaml": JSON.stringify({ services, volumes: { one: {}, two: {} } }),
    ".env": `COMPOSE_PROFILES=${project.isProfileEnabled ? PROFILE : ""}\n`,
    [configName]: `config ${project.config}`,
  };
}
