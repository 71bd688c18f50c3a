// Without its append-only log, Redis keeps its latest writes only in memory, where no copy reaches them.

import type { ServiceSpec } from "../generated/types.ts";
import { splitReference } from "../images/reference.ts";
import { LABELS } from "../labels/table.ts";
import { mountsWith } from "./mount-policies.ts";

export interface Invocation {
  readonly image: string;
  /** The entrypoint, followed by the command. */
  readonly words: readonly string[];
  readonly env: readonly string[];
}

export interface RedisServer {
  readonly program: "redis" | "valkey";
  /** "declined" if the user has turned it off. "unknown" if a configuration file decides. */
  readonly log: "on" | "off" | "declined" | "unknown";
  /** False if its options replace the default times of snapshots. */
  readonly savesHourly: boolean;
  /** Otherwise it postpones writes to its log for up to 2 s during a sync. */
  readonly syncsAlways: boolean;
  /** Describes the edit that turns the log on. */
  readonly setting: string;
}

/** The program at the start of a command, also in a script. Elsewhere, the word may be a hostname. */
const SERVER_COMMAND = /(?:^|bin\/|[\n;&] *|(?:exec|-\w?c|--|\.sh) )(redis|valkey)-server(?:\s|$)/;
const OPTION_VARIABLE = /^(REDIS|VALKEY)_(ARGS|EXTRA_FLAGS|AOF_ENABLED)=/;

/** Returns undefined for other programs, also for a Sentinel or a client in the same image. */
export function redisServerOf({ image, words, env }: Invocation): RedisServer | undefined {
  const { name } = splitReference(image);
  const line = words.join(" ").trim();
  // The images' entrypoints pass options and a configuration file on to the server.
  const isImplied = /^(-|$|\S*(\.conf|\/run\.sh)( |$))/.test(line);
  const ofImage = isImplied
    ? /(?:^|\/)(redis|valkey)(-stack|-stack-server|-bundle)?$/.exec(name)
    : null;
  const found = SERVER_COMMAND.exec(line) ?? ofImage;
  if (!found || line.includes("--sentinel")) return undefined;
  const program = found[1] === "valkey" ? "valkey" : "redis";
  const options = [...env.filter((each) => OPTION_VARIABLE.test(each)), line]
    .join(" ")
    .replace(/["']/g, "")
    .toLowerCase();
  const isBitnami = found === ofImage && name.includes("bitnami");
  const setting = isBitnami
    ? `set ${program.toUpperCase()}_AOF_ENABLED=yes`
    : ofImage?.[2]?.startsWith("-stack")
      ? 'add "--appendonly yes" to its variable REDIS_ARGS'
      : line === ""
        ? `give it the command "${program}-server --appendonly yes"`
        : 'add "--appendonly yes" to its command';
  const log = logOf(options, isBitnami);
  const savesHourly = !isBitnami && !/--save|\.conf\b/.test(options);
  return { program, log, savesHourly, syncsAlways: /appendfsync\s+always/.test(options), setting };
}

function logOf(options: string, isOnByDefault: boolean): RedisServer["log"] {
  const value = [...options.matchAll(/(?:appendonly\s+|aof_enabled=)([\w$]+)/g)].at(-1)?.[1];
  if (value !== undefined) return value === "yes" ? "on" : value === "no" ? "declined" : "unknown";
  if (isOnByDefault) return "on";
  if (/--save\s*(--|$)/.test(options)) return "declined";
  return /\.conf\b|-server [./]/.test(options) ? "unknown" : "off";
}

export function redisWithData({ task }: ServiceSpec): RedisServer | undefined {
  if (!task.container || mountsWith("data", task).length === 0) return undefined;
  const { image, command, args, env } = task.container;
  return redisServerOf({ image, words: [...command, ...args], env });
}

/** Returns the service's server if it has data, and may have no log. */
export function redisWithoutLog(spec: ServiceSpec): RedisServer | undefined {
  const server = redisWithData(spec);
  return server?.log === "on" ? undefined : server;
}

/** True if the user has said that the data may be lost, and has not asked for a standby. */
export function isCache({ annotations: { labels } }: ServiceSpec, { log }: RedisServer): boolean {
  if (LABELS.standby.isSet(labels)) return false;
  return log === "declined" || LABELS.volumes.find(labels) === "any";
}

export function unsavedWritesText({ log, savesHourly }: RedisServer): string {
  if (log === "unknown")
    return 'all writes since its last save, unless its configuration has "appendonly yes"';
  return savesHourly ? "up to an hour of writes" : "all writes since its last save";
}

/** A server that starts with the setting reads only the log, so the running one must write that first. */
export function startLogCommand({ program }: RedisServer, service: string): string {
  return `skein exec ${service} ${program}-cli config set appendonly yes`;
}

export function logAdvice(server: RedisServer, service: string): string {
  return `First run "${startLogCommand(server, service)}", or it would start empty. Then ${server.setting}`;
}
