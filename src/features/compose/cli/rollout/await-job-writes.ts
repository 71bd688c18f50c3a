import { errorCodeOf, messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { projectData } from "../../json/project-json.ts";
import { projectPath } from "../project/project-client.ts";
import { isUnknownRoute } from "./release-point.ts";

/** Waits until the standbys have a job's writes, so that a failover leaves no new code on the old schema. */
export async function awaitJobWrites(
  { client, stderr, interrupt }: CommandContext,
  stack: string,
  job: string,
): Promise<void> {
  const reasons = await client.post<unknown>(`${projectPath(stack)}/await-standbys`, {}).then(
    (answer) => projectData.read(answer, "").warnings,
    (error: unknown) => {
      if (interrupt.aborted) throw error;
      return isUnknownRoute(error) || errorCodeOf(error) === "unimplemented"
        ? []
        : [messageOf(error)];
    },
  );
  for (const reason of escapeForTerminal(stderr, reasons))
    stderr.write(`WARNING: a failover could lose the writes of ${job}: ${reason}\n`);
}
