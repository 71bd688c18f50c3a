import { OperationalError } from "../../src/base/errors.ts";
import { Stall } from "./stall.ts";

export const READ_ONLY = "read-only file system";

/** The faults below a host's engine. They outlast a reboot. */
export class HostState {
  /** The disk of the engine and the pools. */
  readonly disk = new Stall();
  /** containerd: the engine answers queries, but starts and stops nothing. */
  readonly runtime = new Stall();
  isReadOnly = false;
  forwards = true;
  /** Every start of a container fails with this text. */
  startError: string | undefined;

  get isWritable(): boolean {
    return !this.disk.isOn && !this.isReadOnly;
  }

  checkWrite(): void {
    if (this.isReadOnly) throw new OperationalError("failedPrecondition", READ_ONLY);
  }

  checkStart(): void {
    this.checkWrite();
    if (this.startError) throw new OperationalError("failedPrecondition", this.startError);
  }

  repair(): void {
    this.isReadOnly = false;
    this.forwards = true;
    this.startError = undefined;
    this.disk.set(false);
    this.runtime.set(false);
  }
}
