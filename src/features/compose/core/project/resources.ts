import { omitUndefined } from "../../../../base/object/omit-undefined.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import { keyAt } from "../fields/read.ts";
import type { Translation } from "./translation.ts";

/** The kernel's default `cpu_period`, in microseconds. */
const DEFAULT_CPU_PERIOD = 100_000;

export const translateResources: Translation = (service, { path, report }) => {
  const { at, deploy, cpu_quota: quota = 0, cpu_period: period = 0 } = service;
  const either = (
    key: string,
    own: number | undefined,
    other: string,
    value: number | undefined,
  ): number | undefined => {
    if (own !== undefined && value !== undefined && own !== value) {
      report.error(
        keyAt(service, key),
        `${path}.${key}`,
        `differs from ${other}: remove one of them`,
      );
    }
    return own ?? value;
  };
  const { limits, reservations } = deploy?.resources ?? {};
  const quotaCpus = Math.round((quota / (period || DEFAULT_CPU_PERIOD)) * 1e9);
  const cpus = either("cpus", positive(service.cpus), "deploy.resources.limits.cpus", limits?.cpus);
  const limit = omitUndefined({
    cpus: either("cpu_quota", positive(quotaCpus), "cpus", cpus),
    memory: either(
      "mem_limit",
      positive(service.mem_limit),
      "deploy.resources.limits.memory",
      limits?.memory,
    ),
    pids: either(
      "pids_limit",
      positive(service.pids_limit),
      "deploy.resources.limits.pids",
      limits?.pids,
    ),
  });
  const reserved = omitUndefined({
    memory: either(
      "mem_reservation",
      positive(service.mem_reservation),
      "deploy.resources.reservations.memory",
      reservations?.memory,
    ),
  });
  const replicas = either("scale", service.scale, "deploy.replicas", deploy?.replicas);
  const resources = {
    at,
    ...(Object.keys(limit).length > 0 && { limits: { at, ...limits, ...limit } }),
    ...((reservations ?? reserved.memory) && {
      reservations: { at, ...reservations, ...reserved },
    }),
  };
  return { ...service, deploy: { at, ...deploy, ...omitUndefined({ replicas }), resources } };
};

/** Removes a `memswap_limit` that limits nothing. */
export const translateSwap: Translation = (service, { path, report }) => {
  const { memswap_limit: total = 0, ...withoutSwap } = service;
  const memory = service.deploy?.resources?.limits?.memory ?? 0;
  if (total === 0 || (total === -1 && memory === 0)) return withoutSwap;
  if (total !== -1 && (memory === 0 || total < memory)) {
    const message = "is memory plus swap: set mem_limit to at most this size";
    report.error(keyAt(service, "memswap_limit"), `${path}.memswap_limit`, message);
  }
  return service;
};

/** Zero and -1 mean no limit. */
function positive(limit: number | undefined): number | undefined {
  return limit !== undefined && limit > 0 ? limit : undefined;
}

/** Nodes report the kernel's name of their architecture, and platforms use Go's. */
const KERNEL_ARCHITECTURES: Readonly<Record<string, string>> = {
  amd64: "x86_64",
  arm64: "aarch64",
  arm: "armv7l",
  "arm/v6": "armv6l",
  "386": "i686",
};

export const translatePlatform: Translation = (service, { path, report }) => {
  const { at, platform, deploy } = service;
  if (platform === undefined) return service;
  const [, os, architecture, variant = ""] =
    /^(?:(linux|windows)(?:\/|$))?(\w+)?(\/[\w.]+)?$/.exec(platform.toLowerCase()) ?? [];
  if ((os ?? architecture) === undefined) {
    const message = "is not a platform: write OS/ARCHITECTURE, such as linux/amd64";
    report.error(keyAt(service, "platform"), `${path}.platform`, message);
  }
  const constraints = [...(deploy?.placement?.constraints ?? [])];
  if (os !== undefined) constraints.push(`node.platform.os==${os}`);
  if (architecture !== undefined) {
    const known =
      ownValue(KERNEL_ARCHITECTURES, architecture + variant) ??
      ownValue(KERNEL_ARCHITECTURES, architecture);
    constraints.push(`node.platform.arch==${known ?? architecture}`);
  }
  return {
    ...service,
    deploy: { at, ...deploy, placement: { at, ...deploy?.placement, constraints } },
  };
};
