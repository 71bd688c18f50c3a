import { errorCodeOf } from "../../base/errors.ts";
import { ApiError } from "../api-error.ts";

/** Returns a handler for `catch` that advises an upgrade if the leader does not have the method. */
export function adviseUpgrade(action: string): (cause: unknown) => never {
  return (cause) => {
    if (!(cause instanceof ApiError) || errorCodeOf(cause.cause) !== "unimplemented") throw cause;
    throw new ApiError(404, `the leader cannot ${action}: upgrade it`, {
      reason: "unknownRoute",
      cause,
    });
  };
}
