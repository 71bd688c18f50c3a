import { OperationalError, reasonOf } from "../../../base/errors.ts";

/** The daemon does not know our flags: where it cannot choose an address, names the one that helps. */
export function adviseAddress(error: unknown): never {
  if (error instanceof OperationalError && reasonOf(error) === "noAddress") {
    const message = `${error.message} - specify one with --advertise-addr`;
    throw new OperationalError(error.code, message, { cause: error });
  }
  throw error;
}
