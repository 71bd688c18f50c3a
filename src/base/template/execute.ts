import { err, ok, type Result } from "../result.ts";
import { shortened } from "../text.ts";
import { ExecutionError, TemplateBudget } from "./budget.ts";
import { callFunction, isTrue, paddingOf, textOf } from "./functions.ts";
import { MAX_ERROR_LENGTH } from "./parse.ts";
import type { TemplateNode, Pipeline, Term } from "./syntax.ts";

type Branch = Extract<TemplateNode, { readonly pipeline: unknown; readonly body: unknown }>;

interface Scope {
  readonly dot: unknown;
  readonly variables: Map<string, unknown>;
  readonly strict: boolean;
  readonly functions: TemplateFunctions;
  readonly budget: TemplateBudget;
}

/** Functions that extend or override the built-in ones. */
export type TemplateFunctions = Readonly<
  Record<string, (...values: readonly unknown[]) => Result<unknown, string>>
>;

interface ExecuteOptions {
  /** Treats a missing field as an error. */
  readonly strict: boolean;
  readonly functions?: TemplateFunctions;
  /** Defaults to a new budget for this template. */
  readonly budget?: TemplateBudget;
}

/** Renders a parsed template with `value` as the dot. */
export function executeTemplate(
  nodes: readonly TemplateNode[],
  value: unknown,
  { strict, functions = {}, budget = new TemplateBudget() }: ExecuteOptions,
): Result<string, string> {
  const variables = new Map([["$", value]]);
  try {
    return ok(render(nodes, { dot: value, variables, strict, functions, budget }));
  } catch (error) {
    if (error instanceof ExecutionError) return err(shortened(error.message, MAX_ERROR_LENGTH));
    throw error;
  }
}

function render(nodes: readonly TemplateNode[], scope: Scope): string {
  return nodes.map((node) => renderNode(node, scope)).join("");
}

function renderNode(node: TemplateNode, scope: Scope): string {
  if (node.kind === "text") return scope.budget.read(node.text);
  const value = evaluate(node.pipeline, scope);
  switch (node.kind) {
    case "print":
      if (node.pipeline.declares.length === 0) return scope.budget.read(textOf(value));
      declare(scope, node.pipeline.declares, [value]);
      return "";
    case "if":
      return render(isTrue(value) ? node.body : node.otherwise, childScope(scope));
    case "with":
      if (!isTrue(value)) return render(node.otherwise, childScope(scope));
      return render(node.body, childScope(scope, node.pipeline.declares, [value], value));
    case "range":
      return renderRange(node, value, scope);
  }
}

function renderRange({ pipeline, body, otherwise }: Branch, value: unknown, scope: Scope): string {
  const entries = entriesOf(value);
  if (entries.length === 0) return render(otherwise, childScope(scope));
  return entries
    .map(([key, item]) => {
      const declared = pipeline.declares.length === 2 ? [key, item] : [item];
      return render(body, childScope(scope, pipeline.declares, declared, item));
    })
    .join("");
}

function entriesOf(value: unknown): [unknown, unknown][] {
  if (Array.isArray(value)) return value.map((item: unknown, index) => [index, item]);
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
}

function childScope(
  scope: Scope,
  names: readonly string[] = [],
  values: readonly unknown[] = [],
  dot: unknown = scope.dot,
): Scope {
  scope.budget.steps(scope.variables.size);
  const inner = { ...scope, dot, variables: new Map(scope.variables) };
  declare(inner, names, values);
  return inner;
}

function declare(scope: Scope, names: readonly string[], values: readonly unknown[]): void {
  names.forEach((name, index) => scope.variables.set(name, values[index]));
}

function evaluate({ commands }: Pipeline, scope: Scope): unknown {
  let piped: readonly unknown[] = [];
  for (const [head, ...rest] of commands) {
    if (head === undefined) continue;
    const values = [...rest.map((term) => valueOf(term, scope)), ...piped];
    if (head.kind === "function") {
      piped = [call(head.name, values, scope)];
    } else {
      piped = [scope.budget.read(callField(readTerm(head, scope), values))];
    }
  }
  return piped[0];
}

function valueOf(term: Term, scope: Scope): unknown {
  return scope.budget.read(callField(readTerm(term, scope), []));
}

/** Calls `field` if it is a method; otherwise returns it unchanged. */
function callField(field: unknown, values: readonly unknown[]): unknown {
  if (!isMethod(field)) {
    if (values.length > 0) throw new ExecutionError("can't give argument to non-function");
    return field;
  }
  if (values.length !== 1) {
    throw new ExecutionError(`wrong number of args for method: want 1 got ${values.length}`);
  }
  return field(textOf(values[0]));
}

/** A field that takes an argument, as in `{{.Label "tier"}}`. */
export type TemplateMethod = (argument: string) => string;

function isMethod(field: unknown): field is TemplateMethod {
  return typeof field === "function";
}

function readTerm(term: Term, scope: Scope): unknown {
  switch (term.kind) {
    case "literal":
      return term.value;
    case "dot":
      return resolvePath(scope.dot, term.path, scope.strict);
    case "variable":
      if (!scope.variables.has(term.name)) {
        throw new ExecutionError(`undefined variable "${term.name}"`);
      }
      return resolvePath(scope.variables.get(term.name), term.path, scope.strict);
    case "group":
      return resolvePath(evaluate(term.pipeline, scope), term.path, scope.strict);
    case "function":
      return call(term.name, [], scope);
  }
}

function call(name: string, values: readonly unknown[], { functions, budget }: Scope): unknown {
  budget.spend(paddingOf(name, values));
  const custom = Object.hasOwn(functions, name) ? functions[name] : undefined;
  const result = custom === undefined ? callFunction(name, values) : custom(...values);
  if (!result.ok) throw new ExecutionError(result.error);
  return budget.read(result.value);
}

function resolvePath(start: unknown, path: readonly string[], strict: boolean): unknown {
  let value = start;
  for (const field of path) {
    const present = typeof value === "object" && value !== null && Object.hasOwn(value, field);
    if (!present) {
      if (!strict) return undefined;
      const fields = typeof value === "object" && value !== null ? Object.keys(value) : [];
      const fieldNames = fields.map((name) => `.${name}`).join(", ");
      throw new ExecutionError(
        `there is no field .${field} here: use one of ${fieldNames || "none"}`,
      );
    }
    value = (value as Record<string, unknown>)[field];
  }
  return value;
}
