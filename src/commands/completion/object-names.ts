import { withDeadline } from "../../system/async/deadline.ts";
import type { CliEnvironment } from "../../cli/cli-environment.ts";
import { connect, type ConnectFlags } from "../../cli/client/connect.ts";
import type { Labels } from "../../cli/engine-api/common.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";

/** The shell accepts no input while it waits for completions. */
const TIMEOUT_MS = 5000;

interface Listed {
  readonly Name?: string;
  readonly Spec?: { readonly Name?: string; readonly Labels?: Labels };
  readonly Description?: { readonly Hostname?: string };
}

const KINDS = new Map<string, readonly [path: string, (object: Listed) => string | undefined]>([
  ["service", ["/services", ({ Spec }) => Spec?.Name]],
  ["job", ["/skein/jobs", ({ Name }) => Name]],
  ["stack", ["/services", ({ Spec }) => Spec?.Labels?.[STACK_LABEL]]],
  ["node", ["/nodes", ({ Description }) => Description?.Hostname]],
  ["network", ["/networks", ({ Name }) => Name]],
  ["secret", ["/secrets", ({ Spec }) => Spec?.Name]],
  ["config", ["/configs", ({ Spec }) => Spec?.Name]],
]);

/** Returns no names if `kind` is not a kind of object. */
export async function objectNames(
  kind: string,
  flags: ConnectFlags,
  cli: CliEnvironment,
): Promise<readonly string[]> {
  const source = KINDS.get(kind);
  if (source === undefined) return [];
  const [path, nameOf] = source;
  return withDeadline(cli.clock, TIMEOUT_MS, cli.interrupt, async (interrupt) => {
    const client = await connect(flags, { ...cli, interrupt }, { mayPrompt: false });
    try {
      return (await client.get<Listed[]>(path)).flatMap((object) => nameOf(object) ?? []);
    } finally {
      client.close();
    }
  });
}
