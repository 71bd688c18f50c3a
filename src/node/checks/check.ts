/** The seam through which a node tests its host. Any of its promises may never settle. */
export interface HostChecks {
  /** Lists a pool after the disk that holds it. */
  disks(): readonly DiskCheck[];
  /** Resolves when the engine answers. Rejects if it is not running. */
  engine(signal: AbortSignal): Promise<void>;
  /** Resolves when containerd answers. Rejects if the engine cannot reach it. */
  runtime(signal: AbortSignal): Promise<void>;
  /** False if packets do not reach containers, and the node may not repair that. */
  forwards(): boolean | Promise<boolean>;
  /** False if the host has almost no process IDs left. */
  canFork?(): boolean;
  /** Returns the error of the last change of the host's network rules, if it failed. */
  rulesFailure?(): string | undefined;
}

export interface DiskCheck {
  /** A path, or a volume in the pool. */
  readonly subject: string;
  readonly isPool: boolean;
  /** Rejects with a system error. `ENOSPC` stands for a lack of inodes: usage reports cover space. */
  write(): Promise<void>;
  /** Returns a text that changes while the device completes requests, or undefined if that is unknown. */
  progress?(): string | undefined;
}
