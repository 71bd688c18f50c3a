// Skein's own lint rules, which `.oxlintrc.json` loads. Plain JavaScript, because lint needs no build.
import { relative } from "node:path";
import { PURE } from "../layers.mjs";

const PURE_PATH = new RegExp(`^src/(${Object.keys(PURE).join("|").replaceAll("*", "[^/]+")})/`);
const ON_COMMIT = "CallExpression[callee.property.name='onCommit']";
const SYNCHRONOUS = "A pure layer is synchronous.";

/** Returns a rule that reports each selector's matches with its message. */
function forbid(messages, appliesTo = () => true) {
  return {
    create: (context) =>
      Object.fromEntries(
        Object.entries(appliesTo(relative(context.cwd, context.filename)) ? messages : {}).map(
          ([selector, message]) => [selector, (node) => context.report({ node, message })],
        ),
      ),
  };
}

export default {
  meta: { name: "skein" },
  rules: {
    deterministic: forbid({
      "NewExpression[callee.name='Date'][arguments.length=0]": "Take a Clock.",
      "CallExpression[callee.property.name='localeCompare']":
        "Depends on the locale: compare with < and >.",
    }),
    "watch-store": forbid({
      [`:function[async=true] ${ON_COMMIT}`]: "Declare watchStore() or followStore() with `using`.",
      [`${ON_COMMIT} CallExpression[callee.property.name='set'][arguments.length=0]`]:
        "Use watchStore().",
    }),
    "synchronous-pure-layers": forbid(
      {
        ":function[async=true]": SYNCHRONOUS,
        AwaitExpression: SYNCHRONOUS,
        "NewExpression[callee.name='Promise']": SYNCHRONOUS,
      },
      (path) => PURE_PATH.test(path),
    ),
  },
};
