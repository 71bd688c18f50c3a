import { reasonOf } from "../../base/errors.ts";
import { listNames } from "../../base/text.ts";
import { refuse, type CommandContext, type ShortNames } from "../../cli/command.ts";
import type { Service } from "../../cli/engine-api/service.ts";
import { filterQuery } from "../../cli/flags/filter-flag.ts";
import { currentProject } from "../../features/compose/cli/files/current-project.ts";
import { fullServiceName, serviceKeysIn } from "../../features/compose/core/short-names.ts";
import { STACK_LABEL, serviceNameOf } from "../../model/labels/stack-labels.ts";

/** Replaces the operands that `rule` selects, if they are short names in this directory's project. */
export async function fullNames(
  context: CommandContext,
  rule: ShortNames,
  operands: readonly string[],
): Promise<readonly string[]> {
  const given = rule.in === "all" ? operands : operands.slice(0, 1);
  if (given.length === 0) return operands;
  const names =
    rule.of === "service"
      ? await serviceNames(context, given).catch((error: unknown) => {
          if (rule.worksWithoutLeader !== true || reasonOf(error) !== "noLeader") throw error;
          return given;
        })
      : await (await import("./volume-names.ts")).volumeNames(context, rule.of, given);
  const meant = names.filter((name, at) => name !== given[at]);
  if (rule.deletes === true && meant.length > 0) {
    const short = given.filter((name, at) => name !== names[at]);
    refuse(
      `no ${rule.of} is named ${listNames(short)}. Did you mean ${listNames(meant)}? ` +
        "This command needs the full name, because it removes something. Nothing was changed.",
    );
  }
  return [...names, ...operands.slice(given.length)];
}

async function serviceNames(
  context: CommandContext,
  operands: readonly string[],
): Promise<readonly string[]> {
  const project = (await currentProject(context))?.name;
  if (project === undefined) return operands;
  const names = operands
    .flatMap(serviceKeysIn)
    .flatMap((key) => [key, serviceNameOf(project, key)]);
  const filters = filterQuery(names.map((name) => ["name", name]));
  const found = await context.client.get<Service[]>("/services", { filters });
  const stacks = new Map(
    found.map(({ Spec: spec }) => [spec.Name ?? "", spec.Labels?.[STACK_LABEL]]),
  );
  return operands.map((operand) => fullServiceName(project, operand, stacks) ?? operand);
}
