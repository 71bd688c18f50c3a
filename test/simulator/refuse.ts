import { OperationalError } from "../../src/base/errors.ts";

export function refuse(message: string): never {
  throw new OperationalError("failedPrecondition", message);
}
