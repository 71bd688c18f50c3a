/** Response of `GET /skein/volumes/{name}`. */
export interface Volume {
  readonly Name: string;
  readonly Copies: readonly VolumeCopy[];
  readonly Services: readonly string[];
  /** Why tasks cannot start, or "". */
  readonly Problem: string;
}

export interface VolumeCopy {
  readonly NodeID: string;
  readonly Hostname: string;
  readonly Role: "home" | "missing" | "superseded" | "other";
}
