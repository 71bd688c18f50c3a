import { join, resolve } from "node:path";
import { SERVICE_CONTEXT, type Build } from "../../core/project/build.ts";
import { defaultImageName } from "../../core/project/image.ts";
import type { Project } from "../files/read-project.ts";

/** Git repositories and other contexts that are not local paths. */
const REMOTE_CONTEXT = /^([a-z][a-z0-9+.-]*:\/\/|git@|github\.com\/)/;

export interface BuildPlan {
  /** Input of `docker buildx bake`. Source: Docker's Bake file reference. */
  readonly bakeFile: string;
  /** Values of the build secrets that are not files. */
  readonly env: Readonly<Record<string, string>>;
  /** Arguments that grant the privileges which the project asks for. */
  readonly allowFlags: readonly string[];
  /** Maps each service with `build` to the image that the builder leaves in the engine. */
  readonly images: ReadonlyMap<string, string>;
  /** Maps each of these images to the target that builds it. */
  readonly targets: ReadonlyMap<string, { readonly name: string; readonly service: string }>;
}

interface BakeTarget {
  readonly [setting: string]: unknown;
  readonly platforms: readonly string[] | undefined;
  readonly "cache-from": readonly string[] | undefined;
  readonly "cache-to": readonly string[] | undefined;
}

/** The settings that do not come from the project. They do not affect which services share an image. */
export interface BuildSettings {
  /** A further tag for each image. */
  readonly privateTags?: ReadonlyMap<string, string>;
  /** For the services that name none. Default: the builder's. */
  readonly platform?: string | undefined;
  /** Absolute paths of the directories from and to which the build cache is copied. */
  readonly cacheFrom?: string | undefined;
  readonly cacheTo?: string | undefined;
}

/**
 * Services with the same image and settings share one target. With different settings, a later
 * service gets the default name, because each build would replace the other's image.
 */
export function planBuild(project: Project, given: BuildSettings = {}): BuildPlan {
  const builds = [...project.model.services].flatMap(([name, { build, image = "", platform }]) =>
    build ? { name, build, image, platform } : [],
  );
  const env: Record<string, string> = {};
  const definitions: [name: string, definition: object][] = [];
  const images = new Map<string, string>();
  const targets = new Map<string, Readonly<Record<"name" | "service" | "settings", string>>>();
  for (const { name, build, image, platform } of builds) {
    const definition = bakeTarget(project, build, platform, env);
    const settings = JSON.stringify(definition);
    const isTaken = (targets.get(image)?.settings ?? settings) !== settings;
    const tag = isTaken ? defaultImageName(project.name, name) : image;
    const tags = [tag, build.tags ?? [], given.privateTags?.get(tag) ?? []].flat();
    const platforms = definition.platforms ?? (given.platform && [given.platform]);
    const output = {
      output: ["type=docker"],
      tags,
      platforms,
      ...cachesOf(definition, name, given),
    };
    definitions.push([targetName(name), { ...definition, ...output }]);
    images.set(name, tag);
    if (!targets.has(tag)) targets.set(tag, { name: targetName(name), service: name, settings });
  }
  const file = { target: Object.fromEntries(definitions) };
  const allowed = new Set(builds.flatMap(({ build }) => entitlementsOf(build)));
  return {
    // Bake reads every string as a template.
    bakeFile: JSON.stringify(file).replace(/[$%]\{/g, (start) => start.charAt(0) + start),
    env,
    allowFlags: [...allowed].map((each) => `--allow=${each}`),
    images,
    targets,
  };
}

/** Each target has a directory of its own, because an export replaces the index of the one before. */
function cachesOf(target: BakeTarget, service: string, given: BuildSettings): object {
  const added = (own: readonly string[] | undefined, key: string, folder = "", more = "") =>
    folder === ""
      ? own
      : [
          ...(own ?? []),
          `type=local,${csvField(`${key}=${join(folder, targetName(service))}`)}${more}`,
        ];
  return {
    "cache-from": added(target["cache-from"], "src", given.cacheFrom),
    // Without the earlier stages, their steps would run again after any change in the last one.
    "cache-to": added(target["cache-to"], "dest", given.cacheTo, ",mode=max"),
  };
}

function csvField(text: string): string {
  return `"${text.replaceAll('"', '""')}"`;
}

/** A target's name has no dots. Underscores are escaped too, so that names stay distinct. */
function targetName(service: string): string {
  return service.replaceAll("_", "__").replaceAll(".", "_-");
}

/** Omits absent settings, as `JSON.stringify` drops them. */
function bakeTarget(
  project: Project,
  build: Build,
  platform: string | undefined,
  env: Record<string, string>,
): BakeTarget {
  const contextOf = (text: string): string => {
    if (text.startsWith(SERVICE_CONTEXT))
      return `target:${targetName(text.slice(SERVICE_CONTEXT.length))}`;
    return REMOTE_CONTEXT.test(text) ? text : resolve(project.folder, text);
  };
  const args = [...(build.args ?? [])].filter(([, value]) => value !== null);
  const contexts = [...(build.additional_contexts ?? [])];
  const entitlements = entitlementsOf(build);
  // Bake does not read the variable.
  const chosen = platform ?? project.lookup("DOCKER_DEFAULT_PLATFORM") ?? "";
  return {
    context: contextOf(build.context ?? "."),
    dockerfile: build.dockerfile,
    "dockerfile-inline": build.dockerfile_inline,
    target: build.target,
    args: Object.fromEntries(args),
    contexts: Object.fromEntries(contexts.map(([name, text]) => [name, contextOf(text)])),
    labels: Object.fromEntries(build.labels ?? []),
    secret: build.secrets?.map((use) => secretOf(project, use.source ?? "", use.target, env)),
    ssh: [...(build.ssh ?? [])].map(([id, path]) =>
      path === "" ? id : `${id}=${resolve(project.folder, path)}`,
    ),
    platforms: build.platforms ?? (chosen === "" ? undefined : [chosen]),
    "cache-from": build.cache_from,
    "cache-to": build.cache_to,
    "no-cache": build.no_cache,
    "no-cache-filter": build.no_cache_filter,
    pull: build.pull,
    network: build.network,
    "extra-hosts": build.extra_hosts && Object.fromEntries(build.extra_hosts),
    "shm-size": build.shm_size?.toString(),
    ulimits:
      build.ulimits &&
      [...build.ulimits].map(([name, { soft = 0, hard = soft }]) => `${name}=${soft}:${hard}`),
    entitlements: entitlements.length > 0 ? entitlements : undefined,
    attest: [...attestation("provenance", build.provenance), ...attestation("sbom", build.sbom)],
  };
}

function entitlementsOf({ entitlements = [], privileged, network }: Build): readonly string[] {
  const implied = [
    privileged === true && "security.insecure",
    network === "host" && "network.host",
  ];
  return [...new Set([...entitlements, ...implied.filter((each) => each !== false)])];
}

/** A value reaches the builder in its environment, never in a file or an argument. */
function secretOf(
  { model, folder }: Project,
  source: string,
  id: string | undefined,
  env: Record<string, string>,
): string {
  const { file, content = "" } = model.buildSecrets.get(source) ?? {};
  if (file !== undefined)
    return `${csvField(`id=${id ?? source}`)},type=file,${csvField(`src=${resolve(folder, file)}`)}`;
  const variable = `SKEIN_BUILD_SECRET_${[...model.buildSecrets.keys()].indexOf(source)}`;
  env[variable] = content;
  return `${csvField(`id=${id ?? source}`)},type=env,env=${variable}`;
}

/** Off unless asked for: an attestation contains the time, so each build would restart the service. */
function attestation(type: string, setting = "false"): readonly string[] {
  if (setting === "false") return [];
  return [setting === "true" ? `type=${type}` : `type=${type},${setting}`];
}
