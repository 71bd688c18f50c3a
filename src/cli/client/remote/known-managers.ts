import { readFile } from "node:fs/promises";
import { objectIn } from "../../../base/json.ts";
import { hostOf } from "../../../base/notation/host-port.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { Node } from "../../engine-api/node.ts";
import { tryReplace } from "./context-files.ts";
import { parseSshLogin } from "./ssh.ts";

/** Limits the logins of one command. */
const MAX_MANAGERS = 9;

export interface KnownManager {
  readonly ID: string;
  /** An `ssh://` address. */
  readonly Host: string;
  readonly IsWitness?: boolean;
}

/** The cluster of a context, as stored beside Docker's file. */
export interface KnownManagers {
  /** The context's host when this was written. */
  readonly Host: string;
  readonly Cluster: string;
  readonly Managers: readonly KnownManager[];
  /** The manager that was used instead of the context's host, and since when (wall time). */
  readonly Substitute?: { readonly Host: string; readonly SinceMs: number } | undefined;
}

/** A manager's view of its cluster. */
export interface ManagerView {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly nodes: readonly Node[];
}

/** Returns the record for the context's `host`, from the view of the manager at `source`. */
export function withView(
  known: KnownManagers | undefined,
  host: string,
  source: string,
  { clusterId, nodeId, nodes }: ManagerView,
): KnownManagers {
  const ownId = source === host ? nodeId : known?.Managers.find((each) => each.Host === host)?.ID;
  const managers = nodes
    .filter((node) => node.Spec.Role === "manager")
    .flatMap((node) => {
      const Host = node.ID === ownId ? host : addressFor(node, host);
      const mark = LABELS.witness.read(node.Spec.Labels) === "true" && { IsWitness: true };
      return Host === undefined ? [] : { ID: node.ID, Host, ...mark };
    })
    .sort((a, b) => Number(b.Host === host) - Number(a.Host === host));
  return { Host: host, Cluster: clusterId, Managers: managers.slice(0, MAX_MANAGERS) };
}

/**
 * Only an admin can set the label, and only a manager has a Raft address: nothing here comes from a
 * worker. The socket stays that of the context, because it selects the role.
 */
function addressFor(
  { Spec: spec, ManagerStatus: manager }: Node,
  host: string,
): string | undefined {
  const [, user = "", socket = ""] = /^ssh:\/\/([^/]*@)?[^/]*(.*)$/.exec(host) ?? [];
  const ip = manager?.Addr ? hostOf(manager.Addr) : "";
  const login = LABELS.login.read(spec.Labels) ?? user + (ip.includes(":") ? `[${ip}]` : ip);
  const address = `ssh://${login}${socket}`;
  return !login.includes("/") && parseSshLogin(address).ok ? address : undefined;
}

/** Returns undefined if the file is missing or damaged, or the context now leads to an unknown host. */
export async function readKnownManagers(
  path: string,
  host: string,
): Promise<KnownManagers | undefined> {
  const file = objectIn(await readFile(path, "utf8").catch(() => ""));
  const { Host, Cluster, Managers, Substitute } = file ?? {};
  if (typeof Cluster !== "string" || !Array.isArray(Managers) || !Managers.every(isManager))
    return undefined;
  const known = { Host: host, Cluster, Managers };
  if (Host !== host) return Managers.some((each) => each.Host === host) ? known : undefined;
  return isSubstitute(Substitute) ? { ...known, Substitute } : known;
}

function isManager(value: unknown): value is KnownManager {
  const { ID, Host } = (value ?? {}) as Partial<Record<string, unknown>>;
  return typeof ID === "string" && typeof Host === "string" && parseSshLogin(Host).ok;
}

function isSubstitute(value: unknown): value is KnownManagers["Substitute"] {
  const { Host, SinceMs } = (value ?? {}) as Partial<Record<string, unknown>>;
  return typeof Host === "string" && typeof SinceMs === "number";
}

export async function writeKnownManagers(path: string, known: KnownManagers): Promise<void> {
  await tryReplace(path, known);
}
