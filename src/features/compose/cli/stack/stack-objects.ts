import { servicePath } from "../../../../cli/client/services.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { StackContext } from "./container-spec.ts";
import { createNetworks, networkNames } from "./stack-networks.ts";
import { applyVersions, removeUnused, type AppliedVersions } from "./stored-versions.ts";
import type { CheckedStack } from "./check-stack.ts";

/** A stack whose networks, secrets and configs exist, so that its services can be deployed. */
export interface PreparedStack extends CheckedStack {
  readonly stackContext: StackContext;
  readonly versions: Readonly<Record<"secrets" | "configs", AppliedVersions>>;
  readonly namesOfNetworks: ReadonlyMap<string, string>;
}

/** Removes the services that the deployment drops, then creates networks, secrets and configs. */
export async function prepareStack(
  { client, stdout, stderr }: CommandContext,
  checked: CheckedStack,
  { withNetworks = true } = {},
): Promise<PreparedStack> {
  const { planned, data, removed } = checked;
  const { stack, model } = planned;
  const say = (line: string): void => stdout.write(`${line}\n`);
  const warn = (line: string): void => stderr.write(`${line}\n`);
  for (const { ID: id, Spec: spec } of removed) {
    say(`Removing service ${spec.Name ?? id}`);
    await client.delete(servicePath(id));
  }
  const missingNetworks = withNetworks
    ? await createNetworks(client, stack, model, { say, warn })
    : new Set<string>();
  const secrets = await applyVersions(client, "secrets", stack, { specs: data.secrets, say });
  const configs = await applyVersions(client, "configs", stack, { specs: data.configs, say });
  return {
    ...checked,
    stackContext: {
      ...planned,
      secrets: new Map([...planned.secrets, ...secrets.byKey]),
      configs: new Map([...planned.configs, ...configs.byKey]),
      missingNetworks,
    },
    versions: { secrets, configs },
    namesOfNetworks: await networkNames(client),
  };
}

/** Removes unused versions of secrets and configs. With `prune`, also those that left the files. */
export async function removeOldVersions(
  { client, stdout }: CommandContext,
  { data, versions }: PreparedStack,
  prune: boolean,
): Promise<void> {
  for (const kind of ["secrets", "configs"] as const) {
    const baseNames = new Set(data[kind].map(({ base }) => base));
    const old = versions[kind].old.filter(({ base }) => prune || baseNames.has(base));
    for (const name of await removeUnused(client, kind, old)) {
      stdout.write(`Removing ${kind.slice(0, -1)} ${name}\n`);
    }
  }
}
