/** Carries a backup's passphrase, in base64. Unlike the query, headers are never logged. */
export const PASSPHRASE_HEADER = "Skein-Passphrase";

/** Response of `POST /swarm/restore`. */
export interface RestoreReport {
  readonly NodeID: string;
  /** Advertised address of the new manager, as `host:port`. */
  readonly Addr: string;
  readonly BackupCreatedAt: string;
  /** Empty unless the restore adopts workers. */
  readonly Workers: readonly WorkerReport[];
  /** The API tokens that are valid again, even if they were revoked since. Absent in older releases. */
  readonly Tokens?: readonly string[];
}

export interface WorkerReport {
  readonly ID: string;
  readonly Hostname: string;
  readonly State: "adopted" | "docker" | "unreachable";
  readonly Error: string;
  readonly KeptTasks: number;
  readonly StoppedTasks: readonly {
    readonly ID: string;
    readonly Service: string;
    readonly Reason: string;
  }[];
}

/** A line of `POST /swarm/restore-from`: the bytes of the images, and finally the report. */
export type RestoreLine =
  { readonly Done: number; readonly Total: number } | { readonly Report: RestoreReport };
