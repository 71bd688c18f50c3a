/** Finds the released functions and methods of `src/` that take a stored object. */
import { readdirSync, readFileSync } from "node:fs";
import ts from "typescript";
import { STORED_TYPES } from "../../compat/model/stored-objects.ts";
import { releasedNames } from "./released-names.ts";

export interface StoredParameters {
  readonly module: string;
  readonly name: string;
  readonly member: string | undefined;
  /** The stored type of each parameter, or `null`. */
  readonly types: readonly (string | null)[];
}

const TYPES_IMPORT = /import (?:type )?\{([^}]*)\} from "[./\w]*\/generated\/types\.ts"/g;
const EXPORTED_NAME = /(?<=^export [a-z ]*(?:function\*?|class) )\w+/gm;
/** Matches `Task`, `readonly Task[]` and either with `| undefined`. */
const ANNOTATION = /^(?:readonly )?(\w+)(?:\[\])?(?: \| undefined)?$/;

export function findStoredParameters(): readonly StoredParameters[] {
  const released = releasedNames();
  return readdirSync("src", { recursive: true, encoding: "utf8" })
    .map((path) => `src/${path.replaceAll("\\", "/")}`)
    .filter((path) => path.endsWith(".ts") && !/^src\/board\/|\/generated\//.test(path))
    .sort()
    .flatMap((path) => findInFile(path, released));
}

function findInFile(path: string, released: ReadonlySet<string>): readonly StoredParameters[] {
  const text = readFileSync(path, "utf8");
  // The command line has types of the same names for Docker's JSON.
  const imported = [...text.matchAll(TYPES_IMPORT)].flatMap(([, names = ""]) => names.split(/\W+/));
  const stored = STORED_TYPES.filter((type) => imported.includes(type));
  const exported = text.match(EXPORTED_NAME) ?? [];
  if (stored.length === 0 || !exported.some((name) => released.has(name))) return [];
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest);
  const typeOf = ({ type, dotDotDotToken }: ts.ParameterDeclaration): string | null => {
    const [, name = ""] = ANNOTATION.exec(type?.getText(file) ?? "") ?? [];
    return !dotDotDotToken && stored.includes(name) ? name : null;
  };
  const module = path.replace(/\.ts$/, "");
  return file.statements
    .flatMap(exportedCallables)
    .filter(({ name, member = name }) => released.has(name) && released.has(member))
    .map(({ parameters, ...names }) => ({ module, ...names, types: parameters.map(typeOf) }))
    .filter(({ types }) => types.some((type) => type !== null));
}

interface Callable extends Pick<StoredParameters, "name" | "member"> {
  readonly parameters: readonly ts.ParameterDeclaration[];
}

function exportedCallables(node: ts.Statement): readonly Callable[] {
  if (!ts.isFunctionDeclaration(node) && !ts.isClassDeclaration(node)) return [];
  const name = node.name?.text;
  if (!name || !node.modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword)) return [];
  if (ts.isFunctionDeclaration(node)) {
    return node.body ? [{ name, member: undefined, parameters: node.parameters }] : [];
  }
  return node.members.flatMap((each): readonly Callable[] => {
    if (ts.isConstructorDeclaration(each)) {
      return [{ name, member: undefined, parameters: each.parameters }];
    }
    return ts.isMethodDeclaration(each) && each.body && ts.isIdentifier(each.name)
      ? [{ name, member: each.name.text, parameters: each.parameters }]
      : [];
  });
}
