import { formatDuration } from "../../../base/notation/duration.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import { parseDurationMs } from "../../duration-text.ts";
import {
  formatRequestedNetworks,
  parseRequestedNetworks,
  type RequestedNetwork,
} from "../requested-networks.ts";
import { parseHostSubnets, subnetText } from "./host-subnets.ts";

/** The syntax of a label's value. */
export interface ValueType<T> {
  /** Placeholder in the help and the docs. */
  readonly name: string;
  readonly choices?: readonly string[];
  /** True if the flag needs no value. */
  readonly isSwitch?: true;
  /** Joins the values of a repeated flag. */
  readonly separator?: string;
  parse(text: string): Result<T, string>;
  format(value: T): string;
  /** Returns the spelling that every release reads. Invalid text stays invalid. */
  normalize?(text: string): string;
}

/** Converts the value of a flag or Compose key to the text of its label. */
export function labelValue(type: ValueType<unknown>, input: string): Result<string, string> {
  const text = type.normalize?.(input) ?? input;
  const parsed = type.parse(text);
  return parsed.ok ? ok(text) : parsed;
}

export const TEXT: ValueType<string> = { name: "text", parse: ok, format: (text) => text };

export function choice<const T extends string>(...choices: readonly T[]): ValueType<T> {
  return {
    name: "string",
    choices,
    parse: (text) => {
      const found = choices.find((each) => each === text);
      return found === undefined ? err(`it must be ${choices.join(" or ")}`) : ok(found);
    },
    format: (value) => value,
    normalize: (text) => text.toLowerCase(),
  };
}

/** A leader of 0.1.0 refuses every update of a service with another form, such as `0` or `.5h`. */
const RELEASED_DURATION = /^(?:\d+(?:\.\d+)?(?:ms|s|m|h))+$/;

/** A Go duration, read as milliseconds. */
export function durationMs(maxHours = Infinity): ValueType<number> {
  const expected =
    maxHours === Infinity ? " such as 90s or 10m" : ` from 0s to ${maxHours}h, such as 30s or 5m`;
  return {
    name: "duration",
    parse: (text) => {
      const ms = parseDurationMs(text);
      const isValid = ms !== undefined && ms <= maxHours * 3_600_000;
      return isValid ? ok(ms) : err(`it must be a duration${expected}`);
    },
    format: (ms) => formatDuration(Math.round(ms * 1e6)),
    normalize: (text) => {
      const ms = parseDurationMs(text);
      if (ms === undefined || RELEASED_DURATION.test(text)) return text;
      return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
    },
  };
}

export const HOST_SUBNETS: ValueType<readonly string[]> = {
  name: "addresses",
  parse: parseHostSubnets,
  format: (subnets) => (subnets.length === 0 ? "none" : subnets.map(subnetText).join(", ")),
};

export const NETWORKS: ValueType<readonly RequestedNetwork[]> = {
  name: "networks",
  parse: (text) => {
    const networks = parseRequestedNetworks(text);
    return networks.length > 0 ? ok(networks) : err("it must list networks, such as back,front");
  },
  format: formatRequestedNetworks,
};
