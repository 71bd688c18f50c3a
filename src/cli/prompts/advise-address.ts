import { OperationalError, reasonOf } from "../../base/errors.ts";

/** Adds a hint about --advertise-addr if the daemon could not choose an address. */
export function adviseAddress(error: unknown): never {
  if (error instanceof OperationalError && reasonOf(error) === "noAddress") {
    const message = `${error.message} - specify one with --advertise-addr`;
    throw new OperationalError(error.code, message, { cause: error });
  }
  throw error;
}
