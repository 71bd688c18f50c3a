// Load: busy
import { readdirSync } from "node:fs";
import test from "ava";
import ts from "typescript";

/** All other modules ask `src/model/node/condition.ts`. */
const READERS: Readonly<Record<string, string>> = {
  "src/api/events/swarm-event.ts": "reports Swarm's state in events",
  "src/cli/format/objects/node-pretty.ts": "prints it",
  "src/cli/format/objects/node-rows.ts": "prints it",
  "src/manager/dispatcher/node-writes.ts": "writes it",
  "src/model/node/condition.ts": "derives the condition",
  "src/node/monitor/store-metrics.ts": "counts nodes by Swarm's state",
};

const FIELD = /^(state|message)$/i;
const FAULT_LABEL = /LABELS\.(engineMissing|poweringOff)\.(read|find|isSet)\b/;

/** Tasks have fields of the same names, so this needs the types. */
function fieldReadBy(syntax: ts.Node, checker: ts.TypeChecker): ts.Symbol | undefined {
  if (ts.isPropertyAccessExpression(syntax))
    return FIELD.test(syntax.name.text) ? checker.getSymbolAtLocation(syntax.name) : undefined;
  if (!ts.isBindingElement(syntax)) return undefined;
  const name = (syntax.propertyName ?? syntax.name).getText();
  return FIELD.test(name) ? checker.getTypeAtLocation(syntax.parent).getProperty(name) : undefined;
}

function readsNodeStatus(syntax: ts.Node, checker: ts.TypeChecker): boolean {
  const declaration = fieldReadBy(syntax, checker)?.declarations?.[0];
  const owner = ts.findAncestor(declaration, ts.isInterfaceDeclaration)?.name.text;
  if (owner === "Node" || owner === "NodeStatus") return true;
  return ts.forEachChild(syntax, (child) => readsNodeStatus(child, checker)) ?? false;
}

test("node condition: no other decision reads a node's state, status message or reported fault", (t) => {
  const paths = readdirSync("src", { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts") && !path.includes("generated"))
    .map((path) => `src/${path}`);
  const program = ts.createProgram(paths, {
    module: ts.ModuleKind.NodeNext,
    strict: true,
    types: [],
  });
  const checker = program.getTypeChecker();

  const readers = paths.filter((path) => {
    const file = program.getSourceFile(path);
    return file && (FAULT_LABEL.test(file.text) || readsNodeStatus(file, checker));
  });

  t.deepEqual(readers.sort(), Object.keys(READERS));
});
