/** Defaults for arguments that released callers omit. */
import type { runSkein } from "../../src/commands/program.ts";
import { mapArguments, withDefaults, withMembers, renamed } from "../wrap.ts";
import type { contextName } from "../../src/cli/client/connect.ts";
import type { currentContext, readContext } from "../../src/cli/client/context.ts";
import type { queryCredentialHelper } from "../../src/cli/client/credential-helper.ts";
import type { parseEnvironmentFile } from "../../src/cli/spec/environment.ts";
import type { renderListing } from "../../src/cli/format/listing.ts";
import type { containerSpec } from "../../src/features/compose/cli/stack/container-spec.ts";
import type { validateStack } from "../../src/features/compose/cli/stack/validate-stack.ts";
import { readStackService } from "../../src/features/compose/cli/files/stack-files.ts";
import type { applyVersions } from "../../src/features/compose/cli/stack/stored-versions.ts";

/** Without `after`, requests never time out. */
export function wrapRunSkein(current: typeof runSkein): typeof runSkein {
  return mapArguments(current, (args, cli, ...rest) => [
    args,
    withMembers(cli, { clock: withDefaults(cli.clock, { after: () => () => undefined }) }),
    ...rest,
  ]);
}

/** Without `exists`, the machine counts as a node, which ignores the current Docker context. */
export function wrapContextName(current: typeof contextName): typeof contextName {
  return mapArguments(current, (flags, cli) => [flags, withDefaults(cli, { exists: () => true })]);
}

export function wrapCurrentContext(current: typeof currentContext): typeof currentContext {
  return mapArguments(current, (cli) => [withDefaults(cli, { exists: () => false })]);
}

export function wrapReadContext(current: typeof readContext): typeof readContext {
  return mapArguments(current, (name, cli) => [name, withDefaults(cli, { exists: () => false })]);
}

/** Without `runProgram`, credential helpers are skipped. */
export function wrapQueryCredentialHelper(
  current: typeof queryCredentialHelper,
): typeof queryCredentialHelper {
  return async (name, registry, cli) =>
    Reflect.get(cli, "runProgram") === undefined ? undefined : current(name, registry, cli);
}

export function wrapParseEnvironmentFile(
  current: typeof parseEnvironmentFile,
): typeof parseEnvironmentFile {
  return mapArguments(current, (text, env, file = "env file") => [text, env, file]);
}

export function wrapRenderListing(current: typeof renderListing): typeof renderListing {
  return mapArguments(current, (rows, style, format = "", width = Infinity) => [
    rows,
    style,
    format,
    width,
  ]);
}

export function wrapContainerSpec(current: typeof containerSpec): typeof containerSpec {
  return mapArguments(current, (name, service, context) => [
    name,
    service,
    renamed(context, "world", "cli"),
  ]);
}

export function wrapApplyVersions(current: typeof applyVersions): typeof applyVersions {
  return mapArguments(current, (client, kind, stack, options) => [
    client,
    kind,
    stack,
    renamed(options, "wishes", "specs"),
  ]);
}

export function wrapValidateStack(current: typeof validateStack): typeof validateStack {
  return mapArguments(current, (stack, files, data) => [
    stack,
    withDefaults(files, { readService: readStackService }),
    data,
  ]);
}
