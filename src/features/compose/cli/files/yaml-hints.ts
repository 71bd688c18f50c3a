import type { ErrorCode, Scalar, YAMLError } from "yaml";

const QUOTE = "put the text in quotes";
const INDENT = "indent the entries of one map or list equally";
const NO_BREAK_SPACE =
  "found a no-break space or an invisible character (common in text copied from web pages): replace it with a normal space";
const ODD_SPACE = "[\\u00A0\\u2000-\\u200B\\u202F\\u2060\\u3000\\uFEFF]";
/** Positions at which a normal space would have been syntax or trimmed. */
const ODD_SPACE_AS_SYNTAX = new RegExp(`(?:^-?|[: ])${ODD_SPACE}|${ODD_SPACE}(?:#|$)`);

const REMEDIES: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_DQ_ESCAPE: "use single quotes, or write \\\\ for a backslash",
  BAD_INDENT: `${INDENT}, and close every bracket`,
  BAD_SCALAR_START: QUOTE,
  BLOCK_AS_IMPLICIT_KEY: `${QUOTE} if it contains ": ", or else ${INDENT}`,
  MISSING_CHAR: 'close every quote and bracket, and write "key: value" or "- item" with a space',
  MULTILINE_IMPLICIT_KEY: `write "key: value" with a space after the colon, and ${INDENT}`,
  TAB_AS_INDENT: "indent with spaces",
};

/** Adds a remedy to the parser's message. */
export function explainYamlError(
  { code, message, pos }: YAMLError,
  text: string,
  line: number,
): string {
  const isVariableInList = message.includes("flow sequence") && text.startsWith("${", pos[0] - 1);
  if (isVariableInList || message.includes("flow-map-start")) {
    return `${message}: inside {…} and […] put values with "\${…}" in quotes`;
  }
  const nearby = text
    .split("\n")
    .slice(Math.max(0, line - 2), line + 1)
    .join("\n");
  if (/^```/m.test(nearby)) return "found a Markdown code fence: remove the lines with ```";
  if (new RegExp(ODD_SPACE).test(nearby)) return `${message}: ${NO_BREAK_SPACE}`;
  return `${message}: ${REMEDIES[code] ?? `check the indentation, or ${QUOTE}`}`;
}

/** Detects a scalar that is valid YAML but would be misread. Never quotes it: it may be a password. */
export function scalarProblem({ type, tag = "", source = "" }: Scalar): string | undefined {
  if (/^!(?!reset$|override$)./.test(tag)) return `"!" begins an unknown YAML tag: ${QUOTE}`;
  if (type !== "PLAIN") return undefined;
  if (ODD_SPACE_AS_SYNTAX.test(source)) return `${NO_BREAK_SPACE}, or ${QUOTE}`;
  if (/^[“„‘].*[”“’]$/.test(source)) return "found typographic quotes: replace them with \" or '";
  return undefined;
}
