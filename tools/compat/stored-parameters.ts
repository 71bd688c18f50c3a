/** Finds the exported functions and methods of `src/` that take a stored object. */
import { readdirSync, readFileSync } from "node:fs";
import ts from "typescript";
import { STORED_TYPES } from "../../compat/model/stored-objects.ts";

export interface StoredParameters {
  readonly module: string;
  readonly name: string;
  readonly member: string | undefined;
  /** The stored type of each parameter, or `null`. */
  readonly types: readonly (string | null)[];
}

const TYPES_IMPORT = /import (?:type )?\{([^}]*)\} from "[./\w]*\/generated\/types\.ts"/g;
/** Matches `Task`, `readonly Task[]` and either with `| undefined`. */
const ANNOTATION = /^(?:readonly )?(\w+)(?:\[\])?(?: \| undefined)?$/;

export function findStoredParameters(): readonly StoredParameters[] {
  return readdirSync("src", { recursive: true, encoding: "utf8" })
    .map((path) => `src/${path.replaceAll("\\", "/")}`)
    .filter((path) => path.endsWith(".ts") && !/^src\/board\/|\/generated\//.test(path))
    .sort()
    .flatMap(findInFile);
}

function findInFile(path: string): readonly StoredParameters[] {
  const text = readFileSync(path, "utf8");
  // The command line has types of the same names for Docker's JSON.
  const imported = [...text.matchAll(TYPES_IMPORT)].flatMap(([, names = ""]) => names.split(/\W+/));
  const stored = STORED_TYPES.filter((type) => imported.includes(type));
  if (stored.length === 0) return [];
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest);
  const typeOf = ({ type, dotDotDotToken }: ts.ParameterDeclaration): string | null => {
    const [, name = ""] = ANNOTATION.exec(type?.getText(file) ?? "") ?? [];
    return !dotDotDotToken && stored.includes(name) ? name : null;
  };
  const module = path.replace(/\.ts$/, "");
  return file.statements
    .flatMap(exportedCallables)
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
