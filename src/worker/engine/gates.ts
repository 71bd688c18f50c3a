export interface GateRequest {
  readonly taskId: string;
  readonly containerId: string;
  /** On the watchdog's clock. A time in the past closes an existing gate at once. */
  readonly untilMs: number;
}

/** Closes a container's network at a set time, even if every process of the host hangs. */
export interface Gates {
  /** True if the task may have a gate, also from an earlier daemon. A gate is never removed. */
  has(taskId: string): boolean;
  /** Creates the gate if needed. However long this takes, the gate closes by `untilMs`, or shortly before. */
  open(request: GateRequest, signal: AbortSignal): Promise<void>;
}
