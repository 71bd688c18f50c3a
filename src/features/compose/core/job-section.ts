// A job has the keys of a service, so it is merged, checked and deployed as one.
// Source: Compose Specification, jobs.

import { entriesOf, fieldOf, mapAt, nodeAt, withFields } from "./edit.ts";
import type { Located, LocatedEntry, LocatedMap } from "./located.ts";
import type { Finding, Report } from "./report.ts";

const SECTIONS = ["services", "jobs"] as const;

/** Records which names a project's files define as jobs, and moves those among the services. */
export class JobSection {
  readonly #sections = new Map<string, (typeof SECTIONS)[number]>();

  get names(): ReadonlySet<string> {
    return new Set(
      [...this.#sections.keys()].filter((name) => this.#sections.get(name) === "jobs"),
    );
  }

  /** Call it for each document of the project, before `moveToServices`. */
  record(document: LocatedMap, report: Report): void {
    for (const section of SECTIONS) {
      for (const [name, { keyAt }] of entriesOf(fieldOf(document, section))) {
        if ((this.#sections.get(name) ?? section) === section) this.#sections.set(name, section);
        else report.error(keyAt, `${section}.${name}`, "is both a service and a job: rename one");
      }
    }
  }

  /** Leaves a section that is not a map to its reader, which reports it. */
  moveToServices(document: LocatedMap): LocatedMap {
    const jobs = document.entries.get("jobs")?.value;
    const hasJobs = jobs !== undefined || this.names.size > 0;
    if (!hasJobs || SECTIONS.some((key) => isInvalid(fieldOf(document, key)))) return document;
    const entries = new Map(SECTIONS.flatMap((section) => this.#entriesOf(document, section)));
    const { at } = fieldOf(document, "services") ?? jobs ?? document;
    return withFields(document, { jobs: undefined, services: { ...mapAt(at, {}), entries } });
  }

  /** Gives the finding the path that the user has written. */
  located(finding: Finding): Finding {
    const isJob = [...this.names].some((name) =>
      `${finding.path}.`.startsWith(`services.${name}.`),
    );
    return isJob ? { ...finding, path: finding.path.replace("services", "jobs") } : finding;
  }

  /** A section's `!reset` or `!override` passes to its entries, so that it spares the other section. */
  #entriesOf(document: LocatedMap, section: string): readonly (readonly [string, LocatedEntry])[] {
    const node = document.entries.get(section)?.value;
    if (!node?.mark) return [...entriesOf(node)];
    const { at, mark } = node;
    const names = [...this.#sections.keys()].filter((name) => this.#sections.get(name) === section);
    return names.map((name) => {
      const own = mark === "override" ? entriesOf(node).get(name) : undefined;
      const value = own ? { ...own.value, mark } : { ...nodeAt(at, null), mark: "reset" as const };
      return [name, { keyAt: own?.keyAt ?? at, value }];
    });
  }
}

function isInvalid(section: Located | undefined): boolean {
  return section !== undefined && section.kind !== "map" && section.mark !== "reset";
}

/** Undoes `moveToServices`, for printing. */
export function withJobSection(document: LocatedMap, jobs: ReadonlySet<string>): LocatedMap {
  const services = fieldOf(document, "services");
  if (services?.kind !== "map") return document;
  const part = (isJob: boolean): LocatedMap | undefined => {
    const entries = new Map([...services.entries].filter(([name]) => jobs.has(name) === isJob));
    return entries.size > 0 ? { ...services, entries } : undefined;
  };
  return withFields(document, { services: part(false), jobs: part(true) });
}
