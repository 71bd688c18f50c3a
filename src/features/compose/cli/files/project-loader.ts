import { dirname, relative, resolve } from "node:path";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { orRefuse, refuse } from "../../../../cli/command.ts";
import { entriesOf, fieldOf, withFields } from "../../core/edit.ts";
import { isRelativePath, mapPaths, withBuildContexts } from "../../core/paths.ts";
import { list, record, text } from "../../core/fields/read.ts";
import type { Lookup } from "../../core/interpolate.ts";
import { JobSection } from "../../core/job-section.ts";
import type { Located, LocatedMap, Position } from "../../core/located.ts";
import { withLongForms } from "../../core/long-forms.ts";
import { mergeAs, withoutResets } from "../../core/merge.ts";
import { findingText, type Report } from "../../core/report.ts";
import { NOT_COMPOSE, mergeDocuments, prepareDocument } from "../../core/load.ts";
import { readYamlDocuments } from "./read-yaml.ts";
import { expandHome } from "./stack-data.ts";
import { readVariables, readComposeFile } from "./read-files.ts";

/** Ends cycles of `include`, and files that include each other many times over. */
const MAX_INCLUDES = 256;
/** Longest chain of `extends`. It also ends cycles. */
const MAX_EXTENDS = 32;

const includes = list(record({ path: list(text), env_file: list(text), project_directory: text }));
const base = record({ service: text, file: text });

/** The directory and variables with which a file is read. An included project has its own. */
export interface Scope {
  readonly folder: string;
  readonly lookup: Lookup;
  /** Leaves the variables in the files, for `config --no-interpolate`. */
  readonly keepsVariables?: boolean | undefined;
}

const DATA_KINDS = ["secrets", "configs"] as const;

export type DataKind = (typeof DATA_KINDS)[number];

/** The field that names a file. */
interface Reference {
  readonly at: Position;
  readonly path: string;
}

/** Reads a project's files, and those that they include or extend, for the steps of `core/load.ts`. */
export class ProjectLoader {
  readonly jobs = new JobSection();
  readonly #cli: CliEnvironment;
  readonly #folder: string;
  readonly #report: Report;
  readonly #parsed = new Map<string, readonly LocatedMap[]>();
  /** The variables of the included project that defines a secret or config, by its path. */
  readonly #dataLookups = new Map<string, Lookup>();
  #includeCount = 0;

  /** Relative paths in the result are relative to `folder`. */
  constructor(cli: CliEnvironment, folder: string, report: Report) {
    this.#cli = cli;
    this.#folder = folder;
    this.#report = report;
  }

  /** Returns the YAML documents of a file, as written. Each file is read once. */
  async parse(path: string, reference?: Reference): Promise<readonly LocatedMap[]> {
    const known = this.#parsed.get(path);
    if (known) return known;
    const name = this.#nameOf(path);
    const onFailure = reference && ((message: string) => fail(reference, message));
    const source = await readComposeFile(this.#cli, path, name, onFailure);
    const documents = orRefuse(readYamlDocuments(source, name)).map((document) =>
      document.kind === "map" ? document : fail({ at: document.at, path: "" }, NOT_COMPOSE),
    );
    this.#parsed.set(path, documents);
    return documents;
  }

  /** Later files override earlier ones, and each file overrides those that it includes. */
  async load(paths: readonly string[], scope: Scope, reference?: Reference): Promise<LocatedMap> {
    const documents: LocatedMap[] = [];
    for (const path of paths) {
      for (const written of await this.parse(path, reference)) {
        this.jobs.record(written, this.#report);
        const document = this.#prepare(written, scope);
        const included = await this.#loadIncluded(document, scope);
        const own = withFields(document, { include: undefined });
        documents.push(...included, await this.#withBases(own, included, scope));
      }
    }
    return mergeDocuments("project", documents, this.#nameOf(paths[0] ?? ""));
  }

  /** Returns the variables for a secret or config of an included project. They include the parent's. */
  lookupOf(kind: DataKind, key: string): Lookup | undefined {
    return this.#dataLookups.get(`${kind}.${key}`);
  }

  /** Returns a file's name for messages. */
  #nameOf(path: string): string {
    if (path === "-") return "stdin";
    const name = relative(this.#cli.folder, path);
    return name.length < path.length ? name : path;
  }

  #prepare(written: LocatedMap, { folder, lookup, keepsVariables }: Scope): LocatedMap {
    const document = keepsVariables
      ? withLongForms(written, this.#report, true)
      : prepareDocument("project", this.jobs.moveToServices(written), lookup, this.#report);
    return folder === this.#folder
      ? document
      : mapPaths(document, (path) => this.#rebase(folder, path));
  }

  #rebase(folder: string, path: string): string {
    return isRelativePath(path) ? `./${relative(this.#folder, resolve(folder, path))}` : path;
  }

  #resolve(folder: string, path: string): string {
    return resolve(folder, expandHome(path, this.#cli));
  }

  /** Returns the included projects in merge order: as in Compose, the first one listed wins. */
  async #loadIncluded(document: LocatedMap, parent: Scope): Promise<readonly LocatedMap[]> {
    const node = fieldOf(document, "include");
    const projects: LocatedMap[] = [];
    for (const entry of (node && includes(node, { path: "include", report: this.#report })) ?? []) {
      const reference = { at: entry.at, path: "include" };
      const inParent = (path: string): string => this.#resolve(parent.folder, path);
      const paths = (entry.path ?? []).map(inParent);
      const [first = fail(reference, "has no path: name the file to include")] = paths;
      if (++this.#includeCount > MAX_INCLUDES) {
        fail(
          reference,
          `more than ${MAX_INCLUDES} projects are included: check that no file includes itself`,
        );
      }
      const folder = inParent(entry.project_directory ?? dirname(first));
      const lookup = await readVariables(
        this.#cli,
        "project",
        parent.lookup,
        folder,
        entry.env_file?.map(inParent),
      );
      const project = withoutResets(
        await this.load(paths, { ...parent, folder, lookup }, reference),
      );
      for (const kind of DATA_KINDS) {
        for (const key of entriesOf(fieldOf(project, kind)).keys())
          this.#dataLookups.set(`${kind}.${key}`, this.lookupOf(kind, key) ?? lookup);
      }
      const complete = withBuildContexts(project, this.#rebase(folder, "."));
      projects.unshift(withFields(complete, { name: undefined }));
    }
    return projects;
  }

  /** Merges each service that has `extends` over its base. */
  async #withBases(
    document: LocatedMap,
    included: readonly LocatedMap[],
    scope: Scope,
  ): Promise<LocatedMap> {
    const services = fieldOf(document, "services");
    if (services?.kind !== "map") return document;
    const extended = new Map<string, Located>();
    for (const [name, { value }] of services.entries) {
      extended.set(name, await this.#extend(name, value, [...included, document], scope, 0));
    }
    return withFields(document, { services: withFields(services, Object.fromEntries(extended)) });
  }

  async #extend(
    name: string,
    service: Located,
    siblings: readonly LocatedMap[],
    scope: Scope,
    depth: number,
  ): Promise<Located> {
    const node = fieldOf(service, "extends");
    if (!node || service.kind !== "map") return service;
    const reference = { at: node.at, path: `services.${name}.extends` };
    if (depth === MAX_EXTENDS) {
      fail(reference, `has more than ${MAX_EXTENDS} levels: check that no service extends itself`);
    }
    const { service: baseName = "", file } =
      base(node, { ...reference, report: this.#report }) ?? {};
    const path = file === undefined ? undefined : this.#resolve(scope.folder, file);
    const baseScope = path === undefined ? scope : { ...scope, folder: dirname(path) };
    const documents =
      path === undefined
        ? siblings
        : (await this.parse(path, reference)).map((each) => this.#prepare(each, baseScope));
    const found = documents
      .map((each) => entriesOf(fieldOf(each, "services")).get(baseName)?.value)
      .findLast((each) => each !== undefined);
    if (!found) fail(reference, `service "${baseName}" is not defined in ${file ?? "this file"}`);
    const inherited = await this.#extend(baseName, found, documents, baseScope, depth + 1);
    const own = withFields(service, { extends: undefined });
    if (inherited.kind !== "map") return own;
    const merged = mergeAs("project", withoutResets(inherited), own, ["services", name]);
    return { ...merged, at: own.at };
  }
}

function fail(reference: Reference, message: string): never {
  return refuse(findingText({ ...reference, message }));
}
