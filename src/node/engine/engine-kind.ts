import { join } from "node:path";
import { OperationalError } from "../../base/errors.ts";
import { objectIn } from "../../base/json.ts";
import type { Log } from "../../system/log.ts";
import { exists, readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";

/** Docker Engine, or plain processes of this host without images and isolation. */
export type EngineKind = "docker" | "process";

/** `auto` is another name for `docker`. */
export type EngineOption = "auto" | EngineKind;

export interface NodeEngine {
  readonly kind: EngineKind;
  /** Set after an engine change: tasks assigned earlier must not start on the new engine. */
  readonly isChanged: boolean;
}

const FILE = "engine.json";
const DEFAULT: NodeEngine = { kind: "docker", isChanged: false };

/**
 * Resolves the engine from `--engine` and the record in the state directory. Nodes of the first
 * release have no record and default to `docker`, so that a container command never runs on the
 * host by accident.
 */
export function resolveEngine(
  option: EngineOption | undefined,
  recorded: NodeEngine | undefined,
  isMember: boolean,
): NodeEngine {
  const before = recorded ?? DEFAULT;
  const kind = option === "auto" ? "docker" : (option ?? before.kind);
  return { kind, isChanged: isMember && (before.isChanged || kind !== before.kind) };
}

/** Decides this node's engine and records it. */
export async function chooseEngine(
  {
    engine: option,
    stateDirectory,
  }: { readonly engine?: EngineOption | undefined; readonly stateDirectory: string },
  log: Log,
): Promise<NodeEngine> {
  const recorded = await readEngine(stateDirectory);
  const isMember = await exists(join(stateDirectory, "state.json"));
  const engine = resolveEngine(option, recorded, isMember);
  if (engine.isChanged) {
    log.warn("the engine was changed: tasks that were assigned before are rejected", {
      engine: engine.kind,
      previousEngine: recorded?.kind ?? "docker",
    });
  }
  const { kind, isChanged } = recorded ?? DEFAULT;
  if (engine.kind !== kind || engine.isChanged !== isChanged) {
    await writeEngine(stateDirectory, engine);
  }
  return engine;
}

async function readEngine(stateDirectory: string): Promise<NodeEngine | undefined> {
  const path = join(stateDirectory, FILE);
  const text = await readFileIfExists(path);
  if (text === undefined) return undefined;
  const { kind, isChanged } = objectIn(text) ?? {};
  if ((kind === "docker" || kind === "process") && typeof isChanged === "boolean") {
    return { kind, isChanged };
  }
  throw new OperationalError(
    "dataLoss",
    `The file ${path} does not name this node's engine. Remove it, then start skeind with --engine docker or --engine process`,
  );
}

export async function writeEngine(stateDirectory: string, engine: NodeEngine): Promise<void> {
  const text = `${JSON.stringify({ version: 1, ...engine }, undefined, 2)}\n`;
  await writeFileAtomically(join(stateDirectory, FILE), text, "secret");
}
