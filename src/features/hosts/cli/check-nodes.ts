import { objectIn } from "../../../base/json.ts";
import { portOf } from "../../../base/notation/host-port.ts";
import type { MemberJson } from "../../../api/json/members-json.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import type { Swarm } from "../../../cli/engine-api/swarm.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import { escapeControls } from "../../../cli/format/terminal-text.ts";
import { isTransient } from "../../../cli/progress/poll.ts";
import { compareNames } from "../../../model/board/text.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { addressOf, nameOf, runsSkein } from "../core/nodes.ts";
import { SHORT_CONNECT, withShells, type HostShell } from "./host-shell.ts";
import { DEFAULT_LOGIN, loginFor, sshArgsOf } from "./logins.ts";
import { readMembers } from "./recover/survey.ts";

export type CheckRow = Readonly<Record<"Node" | "Check" | "State" | "Detail", string>>;

interface Target extends Pick<MemberJson, "ID" | "Hostname" | "Address" | "Login"> {
  /** The cluster's ports, as arguments of `doctor`. */
  readonly args: string;
  readonly isSwarmMode: boolean;
}

const SCRIPT = `set -f; read -r args;
  echo "node=$(timeout 30 skein info --format "{{.Swarm.NodeID}}" 2>/dev/null)";
  timeout 120 skein doctor --format "{{json .}}" $args`;

/** Runs `doctor` on each node in turn. A node that cannot be asked is a failed check. */
export async function checkNodes(
  context: CommandContext,
  ssh: string | undefined,
): Promise<readonly CheckRow[]> {
  const { client, stderr } = context;
  const { Swarm: own } = await client.get<Info>("/info");
  const targets = (await targetsOf(context)).toSorted((a, b) =>
    compareNames(a.Hostname, b.Hostname),
  );
  const rows: CheckRow[] = [];
  await withShells(context, async (open) => {
    for (const target of targets) {
      const name = escapeControls(target.Hostname);
      const login = loginFor(ssh ?? (target.Login || DEFAULT_LOGIN), target);
      const isLocal = client.host.startsWith("unix://") && target.ID === own?.NodeID;
      const peer = own?.RemoteManagers?.find(
        ({ NodeID }) => NodeID === own.NodeID && NodeID !== target.ID,
      );
      if (stderr.isTerminal) stderr.write(`Checking ${name}\n`);
      if (target.isSwarmMode)
        rows.push(loginRow(name, "warning", "not checked: it runs Docker's swarm mode"));
      else if (!isLocal && !sshArgsOf(login).ok)
        rows.push(loginRow(name, "failed", "it has no valid login: set one with --ssh"));
      else
        rows.push(
          ...(await check(
            open(name, isLocal ? undefined : login, SHORT_CONNECT),
            target,
            peer?.Addr,
          )),
        );
    }
  });
  return rows;
}

async function targetsOf({ client }: CommandContext): Promise<readonly Target[]> {
  try {
    const { DataPathPort: port } = await client.get<Swarm>("/swarm");
    return (await client.get<Node[]>("/nodes")).map((node) => ({
      ID: node.ID,
      Hostname: nameOf(node),
      Address: addressOf(node),
      Login: LABELS.login.read(node.Spec.Labels) ?? "",
      args: [
        ...(port ? [`--data-path-port=${port}`] : []),
        ...(node.ManagerStatus?.Addr
          ? [`--listen-addr=0.0.0.0:${portOf(node.ManagerStatus.Addr)}`]
          : []),
      ].join(" "),
      isSwarmMode: !runsSkein(node),
    }));
  } catch (error) {
    const known = isTransient(error) && (await readMembers(client).catch(() => undefined));
    if (!known) throw error;
    return known.members.map((member) => ({ ...member, args: "", isSwarmMode: false }));
  }
}

async function check(
  shell: HostShell,
  { ID, args }: Target,
  manager = "",
): Promise<readonly CheckRow[]> {
  const { stdout, stderr } = await shell.attempt(SCRIPT, { input: `${args} ${manager}\n` });
  if ((/^node=(\w+)$/m.exec(stdout)?.[1] ?? ID) !== ID)
    return [loginRow(shell.name, "failed", "it leads to another node: set the login with --ssh")];
  const rows = stdout.split("\n").flatMap((line) => {
    const row = objectIn(line);
    const field = (key: string): string => escapeControls(String(row?.[key]));
    return row
      ? { Node: shell.name, Check: field("Check"), State: field("State"), Detail: field("Detail") }
      : [];
  });
  const cause =
    (stderr.trim().split("\n").at(-1) ?? "") || "'skein doctor' has printed nothing there";
  return rows.length > 0 ? rows : [loginRow(shell.name, "failed", escapeControls(cause))];
}

function loginRow(name: string, state: string, detail: string): CheckRow {
  return { Node: name, Check: "login", State: state, Detail: detail };
}
