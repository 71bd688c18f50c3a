import { resolve } from "node:path";
import { err, ok, type Result } from "../../../../base/result.ts";
import { labelValue } from "../../../../model/labels/schema/value-types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { keyAt } from "../../core/fields/read.ts";
import { Report } from "../../core/report.ts";
import { seccompFileOf } from "../../core/project/option-labels.ts";
import { throwErrors } from "../stack/check-stack.ts";
import type { Project } from "../files/read-project.ts";

/**
 * Adds the profiles that `security_opt` names to the services' labels. The spec's own field for them
 * does not exist in the API version that a manager with an engine before version 25 announces.
 */
export async function withSeccompProfiles(cli: CliEnvironment, project: Project): Promise<Project> {
  const { key, type } = LABELS.securityOpt;
  const report = new Report();
  const services = new Map(project.model.services);
  for (const [name, service] of project.model.services) {
    const file = seccompFileOf(service);
    if (file === undefined) continue;
    const profile = await readProfile(cli, resolve(project.folder, file));
    const { "x-skein": labels = {} } = service;
    const others = labels[key] === undefined ? "" : `${labels[key]},`;
    const value = profile.ok ? labelValue(type, `${others}seccomp=${profile.value}`) : profile;
    if (value.ok) services.set(name, { ...service, "x-skein": { ...labels, [key]: value.value } });
    else
      report.error(
        keyAt(service, "security_opt"),
        `services.${name}.security_opt`,
        `${file}: ${value.error}`,
      );
  }
  throwErrors(report.errors);
  return { ...project, model: { ...project.model, services } };
}

/** Returns compact JSON, so that a change of the layout replaces no tasks. */
async function readProfile(cli: CliEnvironment, path: string): Promise<Result<string, string>> {
  const text = await cli.readTextFile(path).catch(() => undefined);
  if (text === undefined)
    return err("the profile cannot be read: check that it exists and is text");
  if (!isJsonObject(text)) return err("the profile is not a JSON object: correct it");
  // A number can have 64 bits, which a parsed value would lose.
  return ok(text.replace(/("(?:[^"\\]|\\.)*")|\s+/g, "$1"));
}

function isJsonObject(text: string): boolean {
  try {
    JSON.parse(text);
    return text.trimStart().startsWith("{");
  } catch {
    return false;
  }
}
