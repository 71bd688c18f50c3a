import type { ComposeModel } from "./model.ts";
import { keyAt } from "./fields/read.ts";
import type { Position } from "./located.ts";
import { nearest } from "../../../base/notation/nearest.ts";
import type { ComposeService, FileUse } from "./fields/read-service.ts";
import { mountsOf } from "./fields/read-volume.ts";
import type { Report } from "./report.ts";

/** Checks that referenced resources are defined, and checks rules that span several fields. */
export function checkReferences(model: ComposeModel, report: Report): void {
  for (const [name, service] of model.services) {
    const path = `services.${name}`;
    checkNames(model, service, path, report);
    checkMode(service, path, report);
    checkHealth(service, path, report);
    checkTargets(service, path, report);
  }
}

function checkNames(
  model: ComposeModel,
  service: ComposeService,
  path: string,
  report: Report,
): void {
  const check = (
    kind: "networks" | "volumes" | "secrets" | "configs",
    name: string | undefined,
    at: Position,
  ): void => {
    if (name !== undefined && model[kind].has(name)) return;
    const closest = name === undefined ? undefined : nearest(name, [...model[kind].keys()]);
    const problem =
      name === undefined ? "entry without a source" : `undefined ${JSON.stringify(name)}`;
    const remedy =
      closest === undefined ? `add it to the top-level ${kind}` : `did you mean ${closest}?`;
    report.error(at, `${path}.${kind}`, `${problem}: ${remedy}`);
  };
  for (const [name, { at }] of service.networks ?? []) {
    if (name !== "default") check("networks", name, at);
  }
  for (const { type, source, at } of service.volumes ?? []) {
    if (type === "volume" && source !== undefined) check("volumes", source, at);
    if (type === "bind" && source === undefined) {
      report.error(at, `${path}.volumes`, "a bind mount needs a source: the path on the node");
    }
    if (type === "tmpfs" && source !== undefined) {
      report.error(at, `${path}.volumes`, "a tmpfs has no source: remove it");
    }
  }
  for (const { source, at } of service.secrets ?? []) check("secrets", source, at);
  for (const { source, at } of service.configs ?? []) check("configs", source, at);
  const { credential_spec: credentials } = service;
  if (credentials?.config !== undefined) {
    check("configs", credentials.config, keyAt(credentials, "config"));
  }
}

function checkMode({ deploy }: ComposeService, path: string, report: Report): void {
  if (deploy === undefined) return;
  const { mode = "replicated", replicas, update_config: update } = deploy;
  if (mode.startsWith("global") && replicas !== undefined) {
    report.error(
      keyAt(deploy, "replicas"),
      `${path}.deploy.replicas`,
      `cannot be set with mode ${mode}: remove one of them`,
    );
  }
  if (mode.endsWith("-job") && (update ?? deploy.rollback_config)) {
    const message = "cannot be set for a job, which is never updated task by task: remove it";
    const key = update ? "update_config" : "rollback_config";
    report.error(keyAt(deploy, key), `${path}.deploy.${key}`, message);
  }
}

function checkHealth({ healthcheck }: ComposeService, path: string, report: Report): void {
  if (healthcheck?.disable !== true || (healthcheck.test ?? []).length === 0) return;
  const message = "disable and test cannot be set at the same time: remove one of them";
  report.error(keyAt(healthcheck, "disable"), `${path}.healthcheck.disable`, message);
}

/** Reports secrets, configs or mounts that share a target path. */
function checkTargets(service: ComposeService, path: string, report: Report): void {
  const checkDuplicates = <T>(
    key: string,
    uses: readonly T[],
    target: (use: T) => [string, Position],
  ): void => {
    const seen = new Set<string>();
    for (const use of uses) {
      const [name, at] = target(use);
      const message = `duplicate target ${JSON.stringify(name)}: targets must be unique`;
      if (seen.has(name)) report.error(at, `${path}.${key}`, message);
      seen.add(name);
    }
  };
  const fileTarget = ({ source = "", target = source, at }: FileUse): [string, Position] => [
    target,
    at,
  ];
  checkDuplicates("secrets", service.secrets ?? [], fileTarget);
  checkDuplicates("configs", service.configs ?? [], fileTarget);
  checkDuplicates("volumes", mountsOf(service), ({ target, at }) => [target, at]);
}
