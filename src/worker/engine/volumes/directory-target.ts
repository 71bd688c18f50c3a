/** The path for a copy of a directory. */
export interface DirectoryTarget {
  readonly path: string;
  /** If true, existing files at the path are renamed. Otherwise the path must be missing or empty. */
  readonly replace: boolean;
}
