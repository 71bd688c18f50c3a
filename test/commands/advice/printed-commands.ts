import ts from "typescript";

/** Stands for a value that is only known at run time. */
export const VALUE = "VALUE";

export interface PrintedCommand {
  readonly words: readonly string[];
  /** False if prose may follow, so that only the names and flags at its start are the command's. */
  readonly isDelimited: boolean;
}

const PROGRAM = /(^|\.)(program|PROGRAM)$/;
const COMMAND = /(?<=^|[\s"'`(])skein(?= +[a-z-])/g;
const WORD = /(?:[^\s"']|"[^"]*"|'[^']*')+/g;

/** Returns the `skein` commands in the strings of a TypeScript file. */
export function commandsInSource(code: string, path = "sample.ts"): PrintedCommand[] {
  const texts: string[] = [];
  const visit = (node: ts.Node): void => {
    const isText = textOf(node) !== undefined;
    if (isText && !(isConcatenation(node.parent) && textOf(node.parent) !== undefined))
      texts.push(textOf(node) ?? "");
    node.forEachChild(visit);
  };
  ts.createSourceFile(path, code, ts.ScriptTarget.Latest, true).forEachChild(visit);
  return texts.flatMap(commandsInText);
}

function isConcatenation(node: ts.Node): node is ts.BinaryExpression {
  return ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken;
}

function textOf(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLike(node) || ts.isJsxText(node)) return node.text;
  if (ts.isTemplateExpression(node)) {
    const spans = node.templateSpans.map(
      ({ expression, literal }) =>
        (PROGRAM.test(expression.getText()) ? "skein" : VALUE) + literal.text,
    );
    return node.head.text + spans.join("");
  }
  if (!isConcatenation(node)) return undefined;
  const [left, right] = [textOf(node.left), textOf(node.right)];
  return (left ?? right) === undefined ? undefined : (left ?? VALUE) + (right ?? VALUE);
}

export function commandsInText(text: string): PrintedCommand[] {
  return [...text.matchAll(COMMAND)].map(({ index }) => {
    const before = text.slice(0, index);
    const quote = /["'`]$/.exec(before)?.[0];
    const rest = text.slice(index + "skein".length);
    const [line = ""] = rest.split(quote ?? /\n| {2}| [|&<>#]|\)/);
    const startsLine = /(^|\n) *$/.test(before);
    return { words: line.match(WORD) ?? [], isDelimited: quote !== undefined || startsLine };
  });
}
