import { shortened } from "../../base/text.ts";
import type { TaskStatus } from "../generated/types.ts";

/**
 * Longest text in a task's status. Errors of the engine may quote a whole command line, every manager keeps them in
 * memory, and agents report 100 tasks in one message.
 */
const MAX_TEXT_LENGTH = 4096;

/** The status with its texts shortened to what the cluster keeps of them. */
export function withShortTexts(status: TaskStatus): TaskStatus {
  const { message, err } = status;
  if (message.length <= MAX_TEXT_LENGTH && err.length <= MAX_TEXT_LENGTH) return status;
  return {
    ...status,
    message: shortened(message, MAX_TEXT_LENGTH),
    err: shortened(err, MAX_TEXT_LENGTH),
  };
}
