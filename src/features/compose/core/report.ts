import type { Position } from "./located.ts";

/** An error or warning at a position in a Compose file. */
export interface Finding {
  readonly at: Position;
  /** The field, such as "services.web.ports.0"; empty for the whole file. */
  readonly path: string;
  readonly message: string;
}

/** Parsed values by field path, for fields whose type does not follow from their YAML spelling. */
export type TypedValues = ReadonlyMap<string, string | number | boolean>;

/** Collects errors and warnings, so that one run reports all of them. */
export class Report {
  readonly errors: Finding[] = [];
  readonly warnings: Finding[] = [];
  readonly typedValues = new Map<string, string | number | boolean>();
  readonly #warned = new Set<string>();

  error(at: Position, path: string, message: string): void {
    this.errors.push({ at, path, message });
  }

  /** Adds a warning, deduplicated by path and message. */
  warn(at: Position, path: string, message: string): void {
    const key = `${path}\0${message}`;
    if (!this.#warned.has(key)) this.warnings.push({ at, path, message });
    this.#warned.add(key);
  }

  /** Reports a valid setting with which its service cannot be deployed. */
  undeployable(at: Position, path: string, message: string): void {
    this.error(at, path, message);
  }

  /** Reports a setting that has no effect on a cluster. */
  unsupported(at: Position, path: string, remedy: string): void {
    this.warn(at, path, `is ignored: ${remedy}`);
  }
}

/** A project runs as it is written or not at all, so an unsupported setting is an error. */
export class ProjectReport extends Report {
  #isDeployed: (path: string) => boolean = () => true;

  /** From now on, a field that the command does not deploy only has to be valid. */
  limitTo(isDeployed: (path: string) => boolean): void {
    this.#isDeployed = isDeployed;
  }

  override undeployable(at: Position, path: string, message: string): void {
    if (this.#isDeployed(path)) this.error(at, path, message);
  }

  override unsupported(at: Position, path: string, remedy: string): void {
    this.undeployable(at, path, `is not supported: ${remedy}`);
  }
}

/** Formats a finding as `compose.yaml:7:5: services.web.ports.0: …`. */
export function findingText({ at, path, message }: Finding): string {
  return `${at.file}:${at.line}:${at.column}: ${path === "" ? "" : `${path}: `}${message}`;
}
