import { resolve } from "node:path";
import { omitUndefined } from "../../../../base/object/omit-undefined.ts";
import { familiarImage } from "../../../../model/task/equivalent-container.ts";
import { scopedName, type ComposeModel } from "../../core/model.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import type { ComposeService, FileUse } from "../../core/fields/read-service.ts";
import { mountsOf, type VolumeUse } from "../../core/fields/read-volume.ts";
import type {
  ConfigReference,
  ContainerSpec,
  Healthcheck,
  Mount,
  SecretReference,
} from "../../../../cli/engine-api/container.ts";
import { refuse } from "../../../../cli/command.ts";
import { parseCapability } from "../../../../cli/notation/capability.ts";
import { newCapabilities } from "../../../../cli/spec/capabilities.ts";
import { nonEmpty } from "../../../../cli/spec/create-spec.ts";
import { withDefaultTag } from "../../../../cli/spec/spec-image.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { expandHome } from "../files/stack-data.ts";
import { stackLabels } from "./stack-labels.ts";

/** Identifies an existing secret or config. */
export interface StoredId {
  readonly id: string;
  readonly name: string;
}

/** Stack-wide inputs for building a service spec. */
export interface StackContext {
  readonly stack: string;
  readonly model: ComposeModel;
  readonly folder: string;
  readonly cli: Pick<CliEnvironment, "env">;
  readonly environments: ReadonlyMap<string, readonly string[]>;
  readonly secrets: ReadonlyMap<string, StoredId>;
  readonly configs: ReadonlyMap<string, StoredId>;
  /** Full names of the networks that the daemon could not create. */
  readonly missingNetworks: ReadonlySet<string>;
}

/** Source: docker, cli/compose/convert/service.go. */
export function containerSpec(
  name: string,
  service: ComposeService,
  context: StackContext,
): ContainerSpec {
  const dns = nonEmpty({
    Nameservers: service.dns ?? [],
    Search: service.dns_search ?? [],
    Options: service.dns_opt ?? [],
  });
  return {
    Image: withDefaultTag(familiarImage(service.image ?? "")),
    Labels: stackLabels(context.stack, service.labels),
    ...nonEmpty({
      Command: service.entrypoint ?? [],
      Args: service.command ?? [],
      Env: context.environments.get(name) ?? [],
      Groups: service.group_add ?? [],
      Hosts: (service.extra_hosts ?? []).map(([host, ip]) => `${ip} ${host}`),
      DNSConfig: dns,
      Mounts: mountsOf(service).map((use) => mountOf(use, context)),
      Secrets: secretsOf(service, context),
      Configs: configsOf(service, context),
      Sysctls: Object.fromEntries(service.sysctls ?? []),
      Ulimits: ulimitsOf(service),
      ...newCapabilities(capabilities(service.cap_add), capabilities(service.cap_drop)),
    }),
    ...omitUndefined({
      Hostname: service.hostname,
      Dir: service.working_dir,
      User: service.user,
      StopSignal: service.stop_signal,
      StopGracePeriod: service.stop_grace_period,
      Init: service.init,
      Isolation: service.isolation,
      OomScoreAdj: service.oom_score_adj,
      Healthcheck: healthcheckOf(service),
      Privileges: privilegesOf(service, context),
    }),
    ...(service.tty === true && { TTY: true }),
    ...(service.stdin_open === true && { OpenStdin: true }),
    ...(service.read_only === true && { ReadOnly: true }),
  };
}

function capabilities(names: readonly string[] = []): readonly string[] {
  return names.map((name) => {
    const parsed = parseCapability(name);
    return parsed.ok ? parsed.value : refuse(`capability ${JSON.stringify(name)}: ${parsed.error}`);
  });
}

function healthcheckOf({ healthcheck }: ComposeService): Healthcheck | undefined {
  if (healthcheck === undefined) return undefined;
  if (healthcheck.disable === true) return { Test: ["NONE"] };
  return omitUndefined({
    Test: healthcheck.test,
    Interval: healthcheck.interval,
    Timeout: healthcheck.timeout,
    Retries: healthcheck.retries,
    StartPeriod: healthcheck.start_period,
    StartInterval: healthcheck.start_interval,
  });
}

function ulimitsOf({ ulimits }: ComposeService): NonNullable<ContainerSpec["Ulimits"]> {
  return [...(ulimits ?? [])]
    .map(([Name, { soft = 0, hard = soft }]) => ({ Name, Soft: soft, Hard: hard }))
    .sort((a, b) => (a.Name < b.Name ? -1 : 1));
}

function fileTarget({
  source = "",
  target = source,
  uid = "0",
  gid = "0",
  mode = 0o444,
}: FileUse): {
  readonly Name: string;
  readonly UID: string;
  readonly GID: string;
  readonly Mode: number;
} {
  return { Name: target, UID: uid, GID: gid, Mode: mode };
}

function secretsOf(
  { secrets = [] }: ComposeService,
  context: StackContext,
): readonly SecretReference[] {
  return secrets
    .map((use) => {
      const { id, name } = context.secrets.get(use.source ?? "") ?? { id: "", name: "" };
      return { File: fileTarget(use), SecretID: id, SecretName: name };
    })
    .sort((a, b) => (a.SecretName < b.SecretName ? -1 : a.SecretName > b.SecretName ? 1 : 0));
}

function configsOf(service: ComposeService, context: StackContext): readonly ConfigReference[] {
  const references: ConfigReference[] = (service.configs ?? []).map((use) => {
    const { id, name } = context.configs.get(use.source ?? "") ?? { id: "", name: "" };
    return { File: fileTarget(use), ConfigID: id, ConfigName: name };
  });
  const credentials = context.configs.get(service.credential_spec?.config ?? "");
  if (credentials) {
    references.push({ Runtime: {}, ConfigID: credentials.id, ConfigName: credentials.name });
  }
  return references.sort((a, b) =>
    a.ConfigName < b.ConfigName ? -1 : a.ConfigName > b.ConfigName ? 1 : 0,
  );
}

function privilegesOf(
  { credential_spec: credentials }: ComposeService,
  context: StackContext,
): ContainerSpec["Privileges"] {
  // Docker always sends this object, and its managers restart tasks when it appears.
  if (credentials === undefined) return {};
  const { config, file, registry } = credentials;
  return {
    CredentialSpec: omitUndefined({
      Config: config === undefined ? undefined : context.configs.get(config)?.id,
      File: file,
      Registry: registry,
    }),
  };
}

type MountContext = Pick<StackContext, "stack" | "model" | "folder" | "cli">;

export function mountOf(use: VolumeUse, context: MountContext): Mount {
  const { type, source, target, read_only: readOnly, consistency } = use;
  const base = {
    Type: type,
    Target: target,
    ...(readOnly === true && { ReadOnly: true }),
    ...omitUndefined({ Consistency: consistency }),
  };
  if (use.tmpfs_options !== undefined) return tmpfsVolume(target, use.tmpfs_options);
  if (type === "tmpfs") {
    const options = omitUndefined({ SizeBytes: use.size, Mode: use.mode });
    return { ...base, ...nonEmpty({ TmpfsOptions: options }) };
  }
  if (type === "bind") {
    return {
      ...base,
      Source: bindSource(source ?? "", context),
      ...nonEmpty({
        BindOptions: omitUndefined({
          Propagation: use.propagation,
          CreateMountpoint: use.create_host_path,
        }),
      }),
    };
  }
  if (type !== "volume" || source === undefined)
    return { ...base, ...omitUndefined({ Source: source }) };
  return { ...base, ...volumeMount(use, source, context) };
}

/** A tmpfs mount has no field for options such as `uid`, but the local volume driver takes them all. */
function tmpfsVolume(target: string, options: string): Mount {
  // These defaults are those of `docker run --tmpfs`. Later options override them.
  const driverOptions = { type: "tmpfs", device: "tmpfs", o: `noexec,nosuid,nodev,${options}` };
  return {
    Type: "volume",
    Target: target,
    VolumeOptions: { NoCopy: true, DriverConfig: { Name: "local", Options: driverOptions } },
  };
}

/** Resolves relative paths against the Compose file's directory. */
function bindSource(path: string, { folder, cli }: MountContext): string {
  const isWindows = /^([A-Za-z]:[\\/]|\\\\)/.test(path);
  return isWindows ? path : resolve(folder, expandHome(path, cli));
}

function volumeMount(
  use: VolumeUse,
  source: string,
  { stack, model }: MountContext,
): Pick<Mount, "Source" | "VolumeOptions"> {
  const volume = model.volumes.get(source);
  const name = volume ? scopedName(stack, source, volume) : source;
  const mountOptions = {
    ...(use.nocopy === true && { NoCopy: true }),
    ...omitUndefined({ Subpath: use.subpath }),
  };
  if (!volume || isExternal(volume)) return { Source: name, VolumeOptions: mountOptions };
  const { driver, driver_opts: options } = volume;
  const labels = new Map([...(volume.labels ?? []), ...(use.labels ?? [])]);
  return {
    Source: name,
    VolumeOptions: {
      ...mountOptions,
      Labels: stackLabels(stack, labels),
      ...((driver ?? options) && {
        DriverConfig: omitUndefined({
          Name: driver,
          Options: options && Object.fromEntries(options),
        }),
      }),
    },
  };
}
