import { shortened } from "../../base/text.ts";
import type { TaskStatus } from "../generated/types.ts";

/**
 * Status texts are truncated to this length. Engine errors can quote a whole command line, managers
 * keep them in memory, and agents report 100 tasks per message.
 */
const MAX_TEXT_LENGTH = 4096;

export function withShortTexts(status: TaskStatus): TaskStatus {
  const { message, err } = status;
  if (message.length <= MAX_TEXT_LENGTH && err.length <= MAX_TEXT_LENGTH) return status;
  return {
    ...status,
    message: shortened(message, MAX_TEXT_LENGTH),
    err: shortened(err, MAX_TEXT_LENGTH),
  };
}
