import { formatFloat, formatInteger, pad, formatString, type Layout } from "./verbs.ts";

const DIRECTIVE = /%([-+# 0]*)(\[\d+\])?(\*|\d+)?(\.(?:\*|\d+)?)?(\[\d+\])?([^]?)/gu;

/**
 * Implements `fmt.Sprintf` for template values. As in Go, format errors appear in the output. Float
 * verbs accept integers, because JavaScript cannot distinguish `3.0` from `3`. Source: Go, package
 * fmt.
 */
export function sprintf(format: string, values: readonly unknown[]): string {
  let next = 0;
  let isReordered = false;
  const select = (index: string | undefined): void => {
    if (index === undefined) return;
    next = Number(index.slice(1, -1)) - 1;
    isReordered = true;
  };
  const text = format.replace(
    DIRECTIVE,
    (
      _,
      flags: string,
      first: string | undefined,
      width: string | undefined,
      precision: string | undefined,
      second: string | undefined,
      verb: string,
    ) => {
      select(first);
      const sizeOf = (size: string): number => Number(size === "*" ? values[next++] : size) || 0;
      const fieldWidth = width === undefined ? 0 : sizeOf(width);
      const fieldPrecision =
        precision === undefined ? undefined : Math.max(0, sizeOf(precision.slice(1)));
      select(second);
      if (verb === "") return "%!(NOVERB)";
      if (verb === "%") return "%";
      if (next < 0 || next >= values.length) {
        return `%!${verb}(${isReordered ? "BADINDEX" : "MISSING"})`;
      }
      const isLeft = fieldWidth < 0 || flags.includes("-");
      const layout = {
        flags: isLeft ? `${flags.replaceAll("0", "")}-` : flags,
        width: Math.abs(fieldWidth),
        precision: fieldPrecision,
      };
      return formatValue(values[next++], verb, layout);
    },
  );
  const extra = isReordered ? [] : values.slice(next);
  if (extra.length === 0) return text;
  return `${text}%!(EXTRA ${extra.map((value) => formatWithType(value, NO_LAYOUT)).join(", ")})`;
}

const NO_LAYOUT: Layout = { flags: "", width: 0, precision: undefined };

function formatValue(value: unknown, verb: string, layout: Layout): string {
  if (verb === "T") return pad(typeOf(value), layout);
  if (value === undefined || value === null) {
    return verb === "v" ? pad("<nil>", layout) : `%!${verb}(<nil>)`;
  }
  if (Array.isArray(value)) {
    return `[${value.map((item) => formatValue(item, verb, layout)).join(" ")}]`;
  }
  if (typeof value === "object") {
    const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
    const texts = entries.map((entry) => entry.map((part) => formatValue(part, verb, layout)));
    return `map[${texts.map((pair) => pair.join(":")).join(" ")}]`;
  }
  return formatScalar(value, verb, layout) ?? `%!${verb}(${formatWithType(value, layout)})`;
}

/** Returns undefined if the verb does not apply to the value's type. */
function formatScalar(value: unknown, verb: string, layout: Layout): string | undefined {
  if (typeof value === "string") return formatString(value, verb, layout);
  if (typeof value === "boolean") {
    return "vt".includes(verb) ? pad(String(value), layout) : undefined;
  }
  if (typeof value !== "number" && typeof value !== "bigint") return undefined;
  if ("eEfFgG".includes(verb)) return formatFloat(Number(value), verb, layout);
  if (typeof value === "number" && !Number.isInteger(value)) {
    return verb === "v" ? formatFloat(value, "g", layout) : undefined;
  }
  return formatInteger(BigInt(value), verb, layout);
}

function formatWithType(value: unknown, layout: Layout): string {
  const type = typeOf(value);
  return type === "<nil>" ? type : `${type}=${formatValue(value, "v", layout)}`;
}

function typeOf(value: unknown): string {
  if (value === undefined || value === null) return "<nil>";
  if (Array.isArray(value)) return `[]${value.length === 0 ? "string" : typeOf(value[0])}`;
  if (typeof value === "object") return "map[string]string";
  if (typeof value === "boolean") return "bool";
  if (typeof value === "number") return Number.isInteger(value) ? "int" : "float64";
  return typeof value === "bigint" ? "int64" : "string";
}
