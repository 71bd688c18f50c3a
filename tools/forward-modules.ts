/** Build step: writes the forwarding modules that compat/README.md describes. */
import { existsSync, mkdirSync, readFileSync, writeFileSync, rmSync } from "node:fs";
import { posix } from "node:path";
import { findStoredParameters, type StoredParameters } from "./compat/stored-parameters.ts";
import { expandFolderRows, parseReleasedModules } from "./compat/folder-rows.ts";

const MARKER = "\n// Generated from compat/moved.tsv.\n";
/** Wrappers cost time in every call, so benchmarks turn them off. */
const UNLESS_SKIPPED = "if (!globalThis.process?.env.SKEIN_SKIP_WRAPPERS)";

/** A table cell: `module`, `module:export` or `module:Class.member`. */
interface Reference {
  readonly module: string;
  readonly name: string | undefined;
  readonly member: string | undefined;
}

const codeByModule = new Map<string, string>();
// First, so that these wrappers receive the arguments in their current positions.
const found = findStoredParameters();
for (const module of new Set(found.map((each) => each.module))) {
  const from = specifier(parseReference(module), parseReference("compat/model/stored-objects"));
  append(module, `import { completeArguments as $complete } from "${from}";`);
}
for (const each of found) append(each.module, completion(each));
const releasedModules = parseReleasedModules(readFileSync("compat/released-modules.txt", "utf8"));
const rows = expandFolderRows(
  readFileSync("compat/moved.tsv", "utf8")
    .trim()
    .split(/\r?\n/)
    .slice(1)
    .map((line) => line.split("\t")),
  releasedModules,
  (module) => existsSync(`${module}.ts`),
);
for (const cells of rows) {
  const [released, current] = cells.map(parseReference);
  if (!released || !current || !existsSync(`${current.module}.ts`)) {
    throw new Error(
      `compat/moved.tsv: the second column must name an existing module: ${cells.join(" ")}`,
    );
  }
  if (cells[2] === "wrap") append(released.module, wrapper(released, current));
  // An alias goes beside its class, because callers can get an instance without importing the class.
  else if (released.member) append(current.module, memberAlias(released.member, current));
  else append(released.module, reExport(released, current));
}
for (const [module, code] of codeByModule) writeModule(module, code);
// An earlier build may have written a forwarding module whose row is gone.
for (const module of releasedModules)
  if (!codeByModule.has(module) && !existsSync(`${module}.ts`))
    rmSync(`build/${module}.js`, { force: true });

function parseReference(cell: string): Reference {
  const [module = "", name, member] = cell.split(/[:.]/);
  return { module, name, member };
}

function append(module: string, line: string): void {
  codeByModule.set(module, `${codeByModule.get(module) ?? ""}${line}\n`);
}

function reExport(released: Reference, current: Reference): string {
  const names = released.name ? `{ ${current.name ?? released.name} as ${released.name} }` : "*";
  return `export ${names} from "${specifier(released, current)}";`;
}

/** Function and class declarations are variables, so the assignment changes the export too. */
function wrapper(wrapped: Reference, adapter: Reference): string {
  const { module, name = "", member } = wrapped;
  const source = existsSync(`${module}.ts`) ? readFileSync(`${module}.ts`, "utf8") : "";
  if (!new RegExp(`^export (async )?(function\\*?|class) ${name}\\b`, "m").test(source)) {
    throw new Error(`compat/moved.tsv: ${module}.ts must export a function or class ${name}`);
  }
  const target = targetOf(name, member);
  const local = ["", adapter.module, adapter.name, name, member].join("$").replace(/\W/g, "$$");
  const from = specifier(wrapped, adapter);
  return `import { ${adapter.name} as ${local} } from "${from}"; ${UNLESS_SKIPPED} ${target} = ${local}(${target});`;
}

function completion({ name, member, types }: StoredParameters): string {
  const target = targetOf(name, member);
  return `${UNLESS_SKIPPED} ${target} = $complete(${target}, ${JSON.stringify(types)});`;
}

function targetOf(name: string, member: string | undefined): string {
  return member ? `(${ownerOf(name, member)}).${member}` : name;
}

function specifier(from: Reference, to: Reference): string {
  return `./${posix.relative(posix.dirname(from.module), `${to.module}.js`)}`;
}

function ownerOf(className: string, member: string): string {
  return `Object.hasOwn(${className}, "${member}") ? ${className} : ${className}.prototype`;
}

/** An accessor works for methods, getters and fields alike. */
function memberAlias(alias: string, { name = "", member = "" }: Reference): string {
  const accessors = `get() { return this.${member}; }, set(value) { this.${member} = value; }`;
  return `Object.defineProperty(${ownerOf(name, member)}, "${alias}", { configurable: true, ${accessors} });`;
}

/** Keeps the compiler's output, if the module still has a source, and replaces earlier generated code. */
function writeModule(module: string, code: string): void {
  const path = `build/${module}.js`;
  const existing = existsSync(path) ? readFileSync(path, "utf8") : "";
  const [compiled = ""] = existsSync(`${module}.ts`) ? existing.split(MARKER) : [];
  const text = compiled + MARKER + code;
  if (text === existing) return;
  mkdirSync(posix.dirname(path), { recursive: true });
  writeFileSync(path, text);
}
