import { errorCodeOf } from "../../base/errors.ts";
import type { EngineClient } from "../../cli/client/client.ts";
import { nodePath } from "../../cli/client/nodes.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import { ExitError } from "../../cli/exit.ts";

/** Rethrows the error of a node's removal. For a manager, Docker's text has its ID and no command. */
export async function adviseDemotion(
  client: EngineClient,
  name: string,
  error: unknown,
): Promise<never> {
  if (errorCodeOf(error) !== "invalidArgument") throw error;
  const node = await client.get<Node>(nodePath(name)).catch(() => undefined);
  if (node?.Spec.Role !== "manager") throw error;
  throw new ExitError(
    `node ${name} is a manager. It must be demoted to worker before removal:\n  skein node demote ${name}`,
    undefined,
    { cause: error },
  );
}
