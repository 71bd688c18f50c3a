import { errorCodeOf, messageOf, OperationalError, reasonOf } from "../../base/errors.ts";
import type { CliEnvironment } from "../../cli/cli-environment.ts";
import { isNode } from "../../cli/client/connect.ts";
import { DEFAULT_HOST } from "../../cli/client/host.ts";
import { EXIT, ExitError, exitCodeOf } from "../../cli/exit.ts";
import { DECLINED } from "../../cli/prompts/confirm.ts";
import { listNames } from "../../base/text.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import { ALIASES } from "../entries.ts";
import { equivalentsBelow } from "./equivalents.ts";
import { similarServices } from "./similar-service.ts";

const LISTED_KINDS = ["service", "node", "stack", "network", "secret", "config", "volume"];
const SUGGESTED_COMMAND = /(^ +|["'`])skein [a-z]/m;

const NO_CLUSTER = `No cluster is selected, and this machine runs no skeind.

To create a cluster on your servers:
  skein node add root@HOST
To use an existing one:
  skein connect root@HOST
  skein -H ssh://root@HOST node ls
If this machine is to be a node:
  systemctl start skeind`;

/** Replaces a failure to reach the default socket on a machine that is no node, such as a laptop. */
export function withSetupAdvice(error: unknown, host: string, cli: CliEnvironment): unknown {
  const isUnreachable = reasonOf(operationalCause(error)) === "unreachable";
  if (!isUnreachable || host !== DEFAULT_HOST || isNode(cli)) return error;
  return new ExitError(NO_CLUSTER, EXIT.failed, { cause: error });
}

/**
 * Appends a command to try next, unless the message has one. `path` is such as "skein node rm", and
 * `kind` is that of its operands, if the path does not tell.
 */
export function withNextCommand(
  error: unknown,
  path: string,
  host: string,
  kind: string | undefined,
): unknown {
  const message = messageOf(error);
  const exitCode = exitCodeOf(error);
  if (message === "" || exitCode === EXIT.interrupted || SUGGESTED_COMMAND.test(message))
    return error;
  if (message === DECLINED) return error;
  const next = nextCommand(operationalCause(error), path, host, kind);
  if (next === undefined) return error;
  return new ExitError(`${message}\n\n${next[0]}:\n  ${next[1]}`, exitCode, { cause: error });
}

/** An older daemon answers a newer command only with "page not found". */
export function withUpgradeAdvice(error: unknown): unknown {
  if (!(error instanceof OperationalError) || error.code !== "notFound") return error;
  if (reasonOf(error) !== "unknownRoute" || /\bupgrade\b/.test(error.message)) return error;
  const advice = `The daemon may be too old for this command: compare with "skein version", and run "skein upgrade"`;
  return new ExitError(`${error.message}. ${advice}`, exitCodeOf(error), { cause: error });
}

/** `skein restart web` needs a project. Without one, this names the command for a single service. */
export async function withServiceCommand(error: unknown, path: string): Promise<unknown> {
  const word = path.replace("skein ", "");
  const advice = ALIASES.has(word) ? equivalentsBelow("skein service").get(word) : undefined;
  if (advice === undefined) return error;
  const { NoProjectError } = await import("../../features/compose/cli/files/read-project.ts");
  if (!(error instanceof NoProjectError)) return error;
  return new ExitError(`${error.message}\n\n${advice}`, exitCodeOf(error), { cause: error });
}

/** Suggests a service for a name in `given` that was not found. */
export async function withSimilarService(
  error: unknown,
  client: EngineClient,
  given: readonly string[],
): Promise<unknown> {
  if (given.length === 0 || errorCodeOf(operationalCause(error)) !== "notFound") return error;
  const names = await similarServices(client, given);
  if (names.length === 0) return error;
  const message = `${messageOf(error)}\nDid you mean ${listNames(names)}?`;
  return new ExitError(message, exitCodeOf(error), { cause: error });
}

/** Names the volumes of a service that was given in place of a volume. */
export async function withServiceVolumes(
  error: unknown,
  client: EngineClient,
  given: readonly string[],
): Promise<unknown> {
  const name = given.find((each) => messageOf(error).includes(`volume ${each} `));
  if (name === undefined) return error;
  const { listVolumes } = await import("../../features/volumes/cli/volume-client.ts");
  const volumes = await listVolumes(client).catch(() => []);
  const names = volumes
    .filter(({ services }) => services.some((each) => each === name || each.endsWith(`_${name}`)))
    .map((each) => each.name);
  if (names.length === 0 || volumes.some((each) => each.name === name)) return error;
  const message = `${messageOf(error)}\n${name} is a service. Name a volume instead: ${names.join(", ")}`;
  return new ExitError(message, exitCodeOf(error), { cause: error });
}

function operationalCause(error: unknown): OperationalError | undefined {
  if (error instanceof OperationalError) return error;
  return error instanceof Error ? operationalCause(error.cause) : undefined;
}

function nextCommand(
  error: OperationalError | undefined,
  path: string,
  host: string,
  operandKind: string | undefined,
): readonly [purpose: string, command: string] | undefined {
  const [, group = "", verb = ""] = path.split(" ");
  const kind = operandKind ?? group;
  const [code, reason] = [errorCodeOf(error), reasonOf(error)];
  // Diagnostic commands print their own remedies.
  if (error === undefined && (group === "doctor" || verb === "check")) return undefined;
  if (reason === "unreachable" && error?.cause !== undefined) {
    const where = host.startsWith("unix://") ? "" : " on that machine";
    return [`Check the daemon${where}`, "systemctl status skeind"];
  }
  if (reason === "badToken") return ["Print the token on a manager", "skein join-token worker"];
  if (reason === "noLeader" || code === "unavailable") {
    return group === "info" ? undefined : ["Check this node and its managers", "skein info"];
  }
  if (reason === "outdated") return ["Another change came first. Repeat the command", `${path} …`];
  // A missing object of `create` or `deploy` is of another kind, such as a network.
  const isMissing = code === "notFound" && !["create", "deploy", "ls"].includes(verb);
  if ((isMissing || code === "alreadyExists") && LISTED_KINDS.includes(kind)) {
    return [`List the ${kind}s`, `skein ${kind} ls`];
  }
  return ["See examples and all options", `${path} --help`];
}
