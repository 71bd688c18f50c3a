import { itemAt } from "../../base/assert.ts";
import { splitLineTracker } from "../../base/bytes/split-lines.ts";
import { ignoreNotFound } from "../../base/errors.ts";
import { escapeLogLine } from "../format/terminal-text.ts";
import type { EngineClient } from "../client/client.ts";
import { refuse } from "../command.ts";
import type { Node } from "../engine-api/node.ts";
import type { Service } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";
import { ORIGIN_ATTRIBUTE } from "../../model/log-position.ts";

const CONTEXT = "com.docker.swarm";
const SHORT_ID = 12;
const SPACE = 0x20;
const COLORS = [36, 33, 32, 35, 34, 31];
const ORIGIN = /^([^@]*)\.(\d+)@(.*)/;

type Names = readonly [service: string, slot: string, node: string];

export interface LineOptions {
  readonly timestamps: boolean;
  /** Show extra log attributes. */
  readonly details: boolean;
  readonly resolve: boolean;
  readonly truncate: boolean;
  readonly taskIds: boolean;
  readonly colors: boolean;
  /** Width to which slot numbers are padded. */
  readonly slotDigits: number;
}

/**
 * Prefixes each log line with its task and node, caching their names.
 * Source: docker, cli/command/service/logs.go.
 */
export class LogLines {
  readonly #client: EngineClient;
  readonly #options: LineOptions;
  readonly #prefixes = new Map<string, string>();
  readonly #names = new Map<string, string>();

  constructor(client: EngineClient, options: LineOptions) {
    this.#client = client;
    this.#options = options;
  }

  /**
   * Formats a line of the form `[timestamp] details text`. On a terminal, control characters are
   * escaped, so that a line cannot forge or erase other lines.
   */
  async format(line: Uint8Array, isTerminal = false): Promise<Uint8Array> {
    const { timestamps, details: wantsDetails } = this.#options;
    const [time, rest] = timestamps ? splitWord(line) : ["", line];
    const [details, text] = splitWord(rest);
    const attributes = new Map(new URLSearchParams(details.replaceAll(",", "&")));
    const prefix = await this.#prefix(attributes);
    for (const key of ["node.id", "service.id", "task.id"]) attributes.delete(`${CONTEXT}.${key}`);
    attributes.delete(ORIGIN_ATTRIBUTE);
    const pairs = [...attributes].map(([key, value]) => `${key}=${value}`).sort();
    const head =
      (timestamps ? `${time} ` : "") +
      `${prefix}    | ` +
      (wantsDetails ? `${pairs.join(",")} ` : "");
    if (!isTerminal) return Buffer.concat([Buffer.from(head, "utf8"), text]);
    return Buffer.from(escapeLogLine(head + Buffer.from(text).toString("utf8")));
  }

  async #prefix(details: ReadonlyMap<string, string>): Promise<string> {
    const [nodeId = "", serviceId = "", taskId = ""] = ["node.id", "service.id", "task.id"].map(
      (key) => {
        const id = details.get(`${CONTEXT}.${key}`);
        return (
          id ?? refuse(`a log line has no ${key} attribute: use --raw to print it unformatted`)
        );
      },
    );
    const key = `${nodeId} ${taskId}`;
    const cached = this.#prefixes.get(key);
    if (cached !== undefined) return cached;
    const plainPrefix = this.#join(
      taskId,
      this.#keptNames(details, nodeId, serviceId) ??
        (await this.#lookUp(nodeId, serviceId, taskId)),
    );
    const color = itemAt(COLORS, this.#prefixes.size % COLORS.length);
    const prefix = this.#options.colors ? `\u001B[${color}m${plainPrefix}\u001B[0m` : plainPrefix;
    this.#prefixes.set(key, prefix);
    return prefix;
  }

  #keptNames(
    details: ReadonlyMap<string, string>,
    nodeId: string,
    serviceId: string,
  ): Names | undefined {
    const [, service = "", slot, node = ""] =
      ORIGIN.exec(details.get(ORIGIN_ATTRIBUTE) ?? "") ?? [];
    if (slot === undefined) return undefined;
    return this.#options.resolve ? [service, slot, node] : [serviceId, slot, nodeId];
  }

  async #lookUp(nodeId: string, serviceId: string, taskId: string): Promise<Names> {
    const node = await this.#nameOf(nodeId, async () => {
      const { Spec, Description } = await this.#client.get<Node>(`/nodes/${nodeId}`);
      return Spec.Name ?? Description.Hostname;
    });
    const service = await this.#nameOf(serviceId, async () => {
      const { Spec } = await this.#client.get<Service>(`/services/${serviceId}`);
      return Spec.Name;
    });
    // Log lines can outlive their task, service or node.
    const task = await this.#client.get<Task>(`/tasks/${taskId}`).catch(ignoreNotFound);
    return [service, String(task?.Slot ?? 0), node];
  }

  #join(taskId: string, [service, slot, node]: Names): string {
    const { truncate, taskIds, slotDigits } = this.#options;
    const id = truncate ? taskId.slice(0, SHORT_ID) : taskId;
    const name = `${service}.${slot}${taskIds ? `.${id}` : ""}`;
    return `${name}@${node}${" ".repeat(Math.max(0, slotDigits - slot.length))}`;
  }

  async #nameOf(id: string, fetchName: () => Promise<string | undefined>): Promise<string> {
    if (!this.#options.resolve) return id;
    const cached = this.#names.get(id);
    if (cached !== undefined) return cached;
    const name = (await fetchName().catch(ignoreNotFound)) ?? id;
    this.#names.set(id, name);
    return name;
  }
}

/**
 * Engines split a long line into chunks, and each arrives with the same `prefixWords` words. The
 * returned function gives a frame's bare text if the frame continues the previous one.
 */
export function continuations(
  prefixWords: number,
): (stream: string, frame: Uint8Array) => Uint8Array | undefined {
  const continues = splitLineTracker();
  return (stream, frame) => {
    let [key, text] = [stream, frame];
    for (let count = 0; count < prefixWords; count++) {
      const [word, rest] = splitWord(text);
      [key, text] = [`${key} ${word}`, rest];
    }
    return continues(key, text) ? text : undefined;
  };
}

export function splitWord(line: Uint8Array): readonly [word: string, rest: Uint8Array] {
  const space = line.indexOf(SPACE);
  if (space === -1) return [Buffer.from(line).toString("utf8"), new Uint8Array(0)];
  return [Buffer.from(line.subarray(0, space)).toString("utf8"), line.subarray(space + 1)];
}
