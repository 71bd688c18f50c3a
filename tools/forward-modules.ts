/** Build step: writes the forwarding modules that compat/README.md describes. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { posix } from "node:path";

const MARKER = "\n// Generated from compat/moved.tsv.\n";

/** A table cell: `module`, `module:export` or `module:Class.member`. */
interface Reference {
  readonly module: string;
  readonly name: string | undefined;
  readonly member: string | undefined;
}

const codeByModule = new Map<string, string>();
for (const row of readFileSync("compat/moved.tsv", "utf8").trim().split(/\r?\n/).slice(1)) {
  const [released, current] = row.split("\t").map(parseReference);
  if (!released || !current || !existsSync(`${current.module}.ts`)) {
    throw new Error(`compat/moved.tsv: the second column must name an existing module: ${row}`);
  }
  // An alias goes beside its class, because callers can get an instance without importing the class.
  if (released.member) append(current.module, memberAlias(released.member, current));
  else append(released.module, reExport(released, current));
}
for (const [module, code] of codeByModule) writeModule(module, code);

function parseReference(cell: string): Reference {
  const [module = "", name, member] = cell.split(/[:.]/);
  return { module, name, member };
}

function append(module: string, line: string): void {
  codeByModule.set(module, `${codeByModule.get(module) ?? ""}${line}\n`);
}

function reExport(released: Reference, current: Reference): string {
  const path = posix.relative(posix.dirname(released.module), current.module);
  const names = released.name ? `{ ${current.name ?? released.name} as ${released.name} }` : "*";
  return `export ${names} from "./${path}.js";`;
}

/** An accessor works for methods, getters and fields alike. */
function memberAlias(alias: string, { name = "", member = "" }: Reference): string {
  const accessors = `get() { return this.${member}; }, set(value) { this.${member} = value; }`;
  const owner = `Object.hasOwn(${name}, "${member}") ? ${name} : ${name}.prototype`;
  return `Object.defineProperty(${owner}, "${alias}", { configurable: true, ${accessors} });`;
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
