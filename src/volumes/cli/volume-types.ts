/** Response of `GET /skein/volumes/{name}`. */
export interface Volume {
  readonly Name: string;
  /** Only for a directory of the host. */
  readonly Path?: string;
  /** Identity of a directory when its home last saw it. */
  readonly Identity?: string;
  readonly Copies: readonly VolumeCopy[];
  readonly Services: readonly string[];
  /** Why tasks cannot start, or "". */
  readonly Problem: string;
  /** Read it with `backupRecord`. Absent while backups are off. */
  readonly Backup?: object;
}

export interface VolumeCopy {
  readonly NodeID: string;
  readonly Hostname: string;
  readonly Role: "home" | "missing" | "superseded" | "other";
  /** True while a drained node protects the copy from a prune. */
  readonly Guarded?: boolean;
  /** Only on request, and if the node has measured it in time. */
  readonly UsageData?: { readonly Size: number };
}

/** A line of the response of `POST /skein/volumes/{name}/move`, or of a drain. */
export interface VolumeProgress {
  readonly Step: "pulling" | "stopping" | "copying" | "verifying" | "moved" | "waiting" | "drained";
  readonly Volumes: readonly string[];
  readonly Services: readonly string[];
  readonly Source: string;
  readonly Target: string;
  readonly Copied: number;
  readonly Total: number;
  /** True in the first of two passes. Earlier releases omit it. */
  readonly Live?: boolean;
}
